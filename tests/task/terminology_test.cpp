// Mentions get codes from tables as people save them, whatever has happened to the cache.
#include "clinical/terms/terminology.hpp"

#include <fmt/format.h>

#include <fstream>
#include <future>

#include "base/file.hpp"
#include "clinical/terms/index_builder.hpp"
#include "tests/notes/packed_files.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::task {
namespace {

class TermTables : public testing::Test {
 protected:
  std::filesystem::path at(const std::string& name) const { return folder_.path() / name; }
  Result<Terminology> open(const std::string& name) const {
    return Terminology::open(at(name), at("cache"), false, "windows-1252");
  }
  Result<Terminology> save(const std::string& bytes, const std::string& name = "terms.csv") const {
    std::ofstream{at(name), std::ios::binary} << bytes;
    return open(name);
  }
  std::filesystem::path cached() const {
    for (const auto& entry : std::filesystem::directory_iterator{at("cache")}) {
      if (entry.path().extension() == ".terms") return entry.path();
    }
    return {};
  }
  static std::string code(const Result<Terminology>& terms, std::string_view mention,
                          const std::vector<std::string>& limits = {}) {
    if (!terms) return terms.error().detail;
    return terms->match(mention, terms->filter(limits).value()).value_or(CodeMatch{}).code;
  }
  // The table is large enough to be cached, and its common words to be searched only in part.
  static std::string fractures(char prefix) {
    std::string table = "term,code\n";
    for (int i = 0; i < 7000; ++i)
      table += fmt::format("closed fracture of vertebra {0},{1}{0}\n", i, prefix);
    return table;
  }

 private:
  test_support::TemporaryFolder folder_;
};

TEST_F(TermTables, ACodeNeverReversesOrSwapsAMeaning) {
  const auto terms = save(
      "term,code\n\"Shunt, left to right\",S\nleft to right flow,F\nanemia due to chronic "
      "bleeding,A\n"
      "spread from lung to liver,L\nmetastasis to bone,B\ncolostomy,C\nurethrocele,U\nbrachial "
      "cyst,Y\nleukemia,H\n"
      "Otitis (acute)(serous) (viral),O\nOtitis (chronic) (mucoid),M\n(Benign) wart of toe(s),W\n");
  const std::pair<const char*, const char*> cases[] = {{"left-to-right shunt", "S"},
                                                       {"right to left shunt", ""},
                                                       {"right-left flow", ""},
                                                       {"anemia due to bleeding, chronic", "A"},
                                                       {"chronic anemia due to bleeding", ""},
                                                       {"chronic bleeding due to anemia", ""},
                                                       {"spread to liver from lung", "L"},
                                                       {"spread to lung from liver", ""},
                                                       {"bone metastasis", "B"},
                                                       {"colotomy", ""},
                                                       {"colosotmy", "C"},
                                                       {"ureterocele", ""},
                                                       {"branchial cyst", ""},
                                                       {"leukaemia", "H"},
                                                       {"serous otitis", "O"},
                                                       {"acute viral otitis", "O"},
                                                       {"mucoid otitis", "M"},
                                                       {"acute mucoid otitis", ""},
                                                       {"acute viral", ""},
                                                       {"wart of toe", "W"}};
  for (const auto& [mention, wanted] : cases) EXPECT_EQ(code(terms, mention), wanted) << mention;
}

TEST_F(TermTables, ToleratesSpellingButNoOtherMeaning) {
  const auto terms = save(
      "term,code\nSjögren's syndrome,M35\npneumonia,J18\nviral pneumonia,J12\nhypertension,I10\n"
      "type 2 diabetes,E11\nHER2+,pos\nleft to right shunt,LR\nright to left shunt,RL\n"
      "Инфаркт,I21\n急性肺炎,zh\nwarfarin 2.5 mg,W\ncold,rare\ncold,usual\nCold,usual\n");
  const std::pair<const char*, const char*> cases[] = {{"SJOGRENS  SYNDROME", "M35"},
                                                       {"pnuemonia", "J18"},
                                                       {"pneumonias, virall", "J12"},
                                                       {"diabetes type II", "E11"},
                                                       {"type 1 diabetes", ""},
                                                       {"hypotension", ""},
                                                       {"her-2 +", "pos"},
                                                       {"HER2-", ""},
                                                       {"right-to-left shunt", "RL"},
                                                       {"ИНФАРКТ", "I21"},
                                                       {"急性 肺炎", "zh"},
                                                       {"肺炎", ""},
                                                       {"type two diabetes", "E11"},
                                                       {"portal hypertension", ""},
                                                       {"warfarin 2,5mg", "W"},
                                                       {"warfarin 5.2 mg", ""},
                                                       {"cold", "usual"},
                                                       {"viral wart", ""},
                                                       {"", ""},
                                                       {"\xff?", ""}};
  for (const auto& [mention, wanted] : cases) EXPECT_EQ(code(terms, mention), wanted) << mention;
  EXPECT_EQ(terms->match("syndrome, Sjogrens", {}, 1).value_or(CodeMatch{}).term,
            "Sjögren's syndrome");
  EXPECT_DOUBLE_EQ(terms->match("pnuemonia").value_or(CodeMatch{}).score, 0.9);
  EXPECT_FALSE(terms->match("pnuemonia", {}, 0.95));
}

TEST_F(TermTables, NeverGivesTheCodeOfAnOpposite) {
  for (const auto& [term, mention] :
       {std::pair{"Hodgkin lymphoma", "non-Hodgkin lymphoma"},
        {"migraine without aura", "migraine with aura"},
        {"left heart failure", "right heart failure"},
        {"stage IIA", "stage IIIB"},
        {"acute systolic heart failure", "acute diastolic heart failure"},
        {"dysphagia", "dysphasia"},
        {"symptomatic", "asymptomatic"},
        {"ocular hypertension", "hypertension"},
        {"ER+ PR-", "ER- PR+"}}) {
    EXPECT_EQ(code(save(fmt::format("term,code\n{},1\n", term)), mention), "") << mention;
  }
}

TEST_F(TermTables, OtherWordsMatchOnlyWhereTheTableShowsThatTheyDoNotMatter) {
  const auto terms = save(
      "term,code\n\"Anemia, unspecified\",D64\nAplastic anemia,D61\nEssential (primary) "
      "hypertension,I10\n"
      "metastasis,M\nliver metastasis,M\nlung metastasis,M\nbone metastasis,M\nMS,G35\nMS,I05\n");
  const std::pair<const char*, const char*> cases[] = {{"anemia", "D64"},
                                                       {"hemolytic anemia", ""},
                                                       {"essential hypertension", "I10"},
                                                       {"brain metastasis", "M"},
                                                       {"no metastasis", ""},
                                                       {"aplastic metastasis", ""},
                                                       {"MS", ""}};
  for (const auto& [mention, wanted] : cases) EXPECT_EQ(code(terms, mention), wanted) << mention;
  std::vector<std::string> rivals;
  EXPECT_FALSE(terms->match("ms", {}, 0, &rivals));
  EXPECT_EQ(rivals, (std::vector<std::string>{"G35", "I05"}));
}

TEST_F(TermTables, ANonStandardConceptFollowsItsOnlyMapping) {
  std::ofstream{at("CONCEPT_CPT4.csv")} << "concept_id\tconcept_name\n";
  std::ofstream{at("CONCEPT_RELATIONSHIP.csv")}
      << "concept_id_1\tconcept_id_2\trelationship_id\tvalid_start_date\tvalid_end_date\tinvalid_"
         "reason\n"
         "1\t3\tMaps to\t\t\t\n1\t4\tMaps to\t\t\tD\n1\t4\tIs a\t\t\t\n2\t3\tMaps "
         "to\t\t\t\n2\t4\tMaps to\t\t\t\n";
  const auto terms = save(
      "CONCEPT_ID\tCONCEPT_NAME\tVOCABULARY_ID\tSTANDARD_CONCEPT\tCONCEPT_"
      "CODE\n1\t\"Pyrexia\tICD10\t\tR50\n"
      "2\tFebrile cough\tICD10\t\tR51\n3\tFever\tSNOMED\tS\tf\n4\tCough\"\tSNOMED\tS\tc\n",
      "CONCEPT.csv");
  const CodeMatch match = terms->match("pyrexia").value_or(CodeMatch{});
  EXPECT_TRUE(match.code == "f" && match.concept_id == 3 && match.source_concept_id == 1);
  EXPECT_EQ(code(terms, "pyrexia", {"standard"}), "f");
  EXPECT_EQ(code(terms, "pyrexia", {"ICD10"}), "R50");
  EXPECT_EQ(code(terms, "febrile cough"), "R51");
  EXPECT_NE(terms->warnings().at(0).find("cpt4.jar"), std::string::npos);
}

TEST_F(TermTables, ReadsTheSameTermsFromEveryDialect) {
  const std::string digest = save("term,code\n\"fièvre, aiguë\",007\n")->digest();
  for (const char* table : {"\xEF\xBB\xBFICD-10 Code;Description\r\n007;fièvre, aiguë\r\n;\r\n",
                            "sep=;\nLibell\xE9;Code\nfi\xE8vre, aigu\xEB;007",
                            "id\tname\tcode\r1\t fièvre, aiguë \t007\r"}) {
    const auto terms = save(table);
    ASSERT_EQ(code(terms, "fievre aigue"), "007");
    EXPECT_EQ(terms->digest(), digest);
  }
  const auto other = save("code,term,synonyms\n1,fever,pyrexia|febrile\nNA,cough,\n");
  EXPECT_EQ(code(other, "febrile"), "1");
  EXPECT_NE(other->digest(), digest);
  EXPECT_TRUE(other->warnings().at(0).ends_with("1, the first in line 3"));
}

TEST_F(TermTables, RefusesWhatWouldGiveWrongCodes) {
  expect_error(save("fever,R50\n"), Errc::malformed, "'term' and 'code'");
  expect_error(save("term,icd9,icd10\nfever,780,R50\n"), Errc::malformed, "unclear");
  expect_error(save("term,code\nfever, acute,R50\n"), Errc::malformed, ":2: the row");
  expect_error(save("term,code\n\"a,1\nb,2\n\"c,3\n"), Errc::malformed, ":2: the row");
  expect_error(save("term,code\nfever,1.08E+15\n"), Errc::malformed, "rounded");
  expect_error(save("term,code\n"), Errc::malformed, "no row");
  expect_error(save(""), Errc::malformed, "empty");
  expect_error(open(""), Errc::not_found, "CONCEPT.csv");
  expect_error(open("missing.csv"), Errc::not_found);
}

TEST_F(TermTables, ReadsAthenaAsAFolderAFileOrAZip) {
  const std::string concepts =
      "concept_id\tconcept_name\tdomain_id\tvocabulary_id\tstandard_concept\tconcept_code\t"
      "invalid_reason\n"
      "9\tFever\tCondition\tSNOMED\t\told\tU\n"
      "8\tFever\tCondition\tICD10\t\tR50\t\n"
      "7\t\"Gauze 2\tDevice\tSNOMED\tS\tgauze\t\n"
      "6\tFever\tCondition\tSNOMED\tS\tnew\t\n";
  const std::string synonyms =
      "concept_id\tconcept_synonym_name\tlanguage_concept_id\n9\tAgue\t1\n6\t\"Pyrexia\t1\n";
  ASSERT_TRUE(write_file_atomically(at("CONCEPT_SYNONYM.csv"), as_bytes(synonyms)));
  const std::string zip =
      notes::zip_of({{"v5/CONCEPT_SYNONYM.csv", synonyms}, {"v5/CONCEPT.csv", concepts}});
  for (const auto& terms : {save(concepts, "CONCEPT.csv"), open(""), save(zip, "athena.zip")}) {
    ASSERT_EQ(code(terms, "fever"), "new");
    EXPECT_EQ(code(terms, "fevers", {"condition", "icd10"}), "R50");
    EXPECT_EQ(code(terms, "fever", {"Device"}), "");
    EXPECT_EQ(code(terms, "ague"), "");
    EXPECT_TRUE(terms->terms_of("gauze").size() == 1 && terms->terms_of("old").empty());
    const CodeMatch match = terms->match("pyrexia").value_or(CodeMatch{});
    EXPECT_TRUE(match.concept_id == 6 && match.standard && match.vocabulary == "SNOMED");
    expect_error(terms->filter({"Drug"}), Errc::invalid_config, "Device");
    expect_error(terms->filter({"ICD10", "standard"}), Errc::invalid_config, "no code");
  }
}

TEST_F(TermTables, ReusesTheCacheUnlessItIsDamagedOrOutdated) {
  const char* mention = "vertebra 4711, closed fractur";
  ASSERT_EQ(code(save(fractures('A')), mention), "A4711");
  const auto file = cached();
  std::filesystem::create_hard_link(file, at("first"));
  EXPECT_EQ(code(open("terms.csv"), mention), "A4711");
  EXPECT_TRUE(std::filesystem::equivalent(file, at("first")));

  const std::string whole = read_text_file(file, 1 << 24).value();
  for (const std::string& damaged :
       {std::string{whole}.replace(whole.find("A4711"), 1, "Z"), whole.substr(0, 9)}) {
    std::ofstream{file, std::ios::binary} << damaged;
    EXPECT_EQ(code(open("terms.csv"), mention), "A4711");
    EXPECT_TRUE(read_text_file(file, 1 << 24).value() == whole);
  }
  EXPECT_EQ(code(save(fractures('B') + '\n'), mention), "B4711");
}

TEST_F(TermTables, ServesSeveralThreadsWithoutAWritableCache) {
  std::ofstream{at("cache")} << "not a folder";
  const auto terms = save(fractures('A'));
  EXPECT_EQ(terms->warnings().size(), 1U);
  const auto search = [&](int first) {
    for (int i = first; i < 7000; i += 100)
      EXPECT_EQ(code(terms, fmt::format("closed fractrue vertebra {}", i)), fmt::format("A{}", i));
  };
  auto other = std::async(std::launch::async, search, 1023);
  search(1045);
  other.get();
}

TEST(TermIndexBytes, AreRefusedWhereverTheyAreCutOff) {
  IndexBuilder builder;
  ASSERT_TRUE(builder.add_term(builder.add_concept({.code = "R50"}).value(), "fever"));
  Bytes bytes;
  builder.finish(bytes);
  EXPECT_NE(TermIndex::parse(SharedBytes{bytes}, 0), nullptr);
  for (bytes.pop_back(); !bytes.empty(); bytes.pop_back())
    EXPECT_EQ(TermIndex::parse(SharedBytes{bytes}, 0), nullptr);
}

}  // namespace
}  // namespace hippocrypt::task
