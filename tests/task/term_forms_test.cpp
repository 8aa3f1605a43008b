// A terminology is read by its form or refused by its name, and gives labels the right names.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include <fstream>

#include "clinical/classification/unlisted_values.hpp"
#include "clinical/heads/names/name_table.hpp"
#include "clinical/terms/term_stems.hpp"
#include "clinical/terms/terminology.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::task {
namespace {

using ::testing::HasSubstr;

class TermForms : public testing::Test {
 protected:
  std::filesystem::path save(const std::string& name, const std::string& bytes) const {
    const std::filesystem::path path = folder_.path() / name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream{path, std::ios::binary} << bytes;
    return path;
  }

  /// Returns "TERM=CODE" for all terms, and then the warnings; or the error.
  static std::string read(const std::filesystem::path& path) {
    const auto terms = Terminology::open(path, {}, true);
    if (!terms) return terms.error().detail;
    std::set<std::string> all;
    terms->for_each_term({}, [&](const ListedTerm& one) {
      all.insert(fmt::format("{}={}{}{}", one.text,
                             terms->match(one.text).value_or(CodeMatch{}).code,
                             one.domain.empty() ? "" : " ", one.domain));
    });
    return fmt::format("{}{}", fmt::join(all, "|"), fmt::join(terms->warnings(), ""));
  }
  std::string read_text(const std::string& bytes) const { return read(save("terms.txt", bytes)); }

  /// Returns the labels' names, and then a "!" for each warning.
  std::string names(const std::vector<std::string>& labels, const std::string& table) const {
    TaskConfig task{.type = "classification", .labels = labels};
    const auto notices = add_names_of_file(save("names.csv", table), "", task, false);
    if (!notices) return notices.error().detail;
    return fmt::format("{}{}", fmt::join(*task.names, "|"), std::string(notices->size() - 1, '!'));
  }

 private:
  test_support::TemporaryFolder folder_;
};

/// Returns the value that is proposed for a case with this spelling.
std::string proposed_value(const std::string& spelling, const std::vector<std::string>& values) {
  notes::Note note{.patient_id = "1", .note_id = "1", .speciality = "", .text = "A report."};
  note.annotate({.labels = {spelling}});
  const auto found = unlisted_values({&note, 1}, {.type = "classification", .labels = values});
  return found.at(0).spellings.at(0).value;
}

TEST_F(TermForms, SnomedHasTheCodesOfItsCurrentConcepts) {
  const auto row = [](int id, int active, int code, bool is_full, const char* term) {
    return fmt::format("{}\t20240101\t{}\t9\t{}\ten\t{}\t{}\t9\r\n", id, active, code,
                       is_full ? "900000000000003001" : "900000000000013009", term);
  };
  const std::string header =
      "id\teffectiveTime\tactive\tmoduleId\tconceptId\tlanguageCode\ttypeId\tterm\tcaseSignificance"
      "Id\r\n";
  const std::string rows = row(1, 1, 111, false, "\"Wheezy\" chest") +
                           row(2, 1, 111, true, "Asthma (disorder)") +
                           row(3, 0, 111, false, "Old word") + row(4, 1, 222, false, "Dropsy");
  const auto file =
      save("release/Snapshot/Terminology/sct2_Description_Snapshot-en_INT.txt", header + rows);
  EXPECT_THAT(read(file), testing::AllOf(HasSubstr("Dropsy=222"), HasSubstr("retired concepts")));
  const auto concepts = save("release/Snapshot/Terminology/sct2_Concept_Snapshot_INT.txt",
                             "id\teffectiveTime\tactive\tmoduleId\tdefinitionStatusId\r\n111\t1\t1"
                             "\t9\t9\r\n222\t1\t0\t9\t9\r\n");
  for (const auto& path : {file, file.parent_path().parent_path().parent_path()})
    EXPECT_EQ(read(path), "\"Wheezy\" chest=111 disorder|Asthma=111 disorder");
  EXPECT_THAT(read(concepts), HasSubstr("RF2 file of SNOMED CT without terms"));
  EXPECT_THAT(read(save("sct2_Description_Full-en.txt", header + rows)), HasSubstr("Snapshot"));
  EXPECT_THAT(read_text(header + row(1, 1, 111, false, "a") + row(1, 0, 111, false, "a")),
              HasSubstr("Snapshot"));
}

TEST_F(TermForms, OboHasCurrentTermsAndExactSynonyms) {
  EXPECT_EQ(
      read_text(
          "format-version: 1.2\r\n\r\n[Term]\r\nid: EX:1 ! first\r\nname: gout\r\n"
          "synonym: \"podagra \\\"x\\\"\" EXACT []\r\nsynonym: \"arthritis\" BROAD []\r\n\r\n"
          "[Term]\nid: EX:2\nname: dropsy\nis_obsolete: true\n\n[Typedef]\nid: is\nname: is a\n"
          "[Term]\nid: EX:3\nname: acne {source=\"x\"}"),
      "acne=EX:3|gout=EX:1|podagra \"x\"=EX:1");
}

TEST_F(TermForms, ReadsTheFilesOfIcd) {
  EXPECT_EQ(read_text("A000    Cholera, classical\r\nM1A0110 Gout\r\nQA00101 Ataxia\r\n"),
            "Ataxia=QA00101|Cholera, classical=A000|Gout=M1A0110");
  EXPECT_EQ(read_text(fmt::format("00001 A00     0 {:60} Cholera of all kinds\n", "Chol")),
            "Cholera of all kinds=A00");
  EXPECT_EQ(read_text("8140/3 Adenocarcinoma, NOS\n"), "Adenocarcinoma, NOS=8140/3");
  EXPECT_EQ(read_text("ICD-O-3.2\nICDO3.2,Level,Term,Code "
                      "reference\n814-838,2,Adenomas,\n8140/3,Preferred,Adenocarcinoma,\n"),
            "Adenocarcinoma=8140/3");
  EXPECT_EQ(read_text("B12 deficiency\nC26 excess\n"), "B12 deficiency=|C26 excess=");
  EXPECT_EQ(read_text("T790M mutation\nL858R Mutation\nS100 protein\n"),
            "L858R Mutation=|S100 protein=|T790M mutation=");
  EXPECT_THAT(read_text("T790M mutation\nL858R  mutation\n"), HasSubstr("T790M mutation="));
  EXPECT_EQ(read_text("A000 Cholera\nS72001A Fracture\n"), "Cholera=A000|Fracture=S72001A");
  EXPECT_THAT(read_text("\xEF\xBB\xBF"
                        "A00.0 Chol\x81ra\n"),
              HasSubstr("terms.txt:1: the text is not UTF-8"));
  EXPECT_EQ(read_text("500 mg\n250 mg\n"), "250 mg=|500 mg=");
}

TEST_F(TermForms, AHeadingGivesWayToItsCompleteCode) {
  EXPECT_EQ(read_text("code,term\nQ01,Fever\nQ01.9,Unspecified fever\nQ01.90,Fever NOS\n"),
            "Fever NOS=Q01.90|Fever=Q01.90|Unspecified fever=Q01.90");
  EXPECT_THAT(read_text("code,term\nQ01,Fever\nQ01.0,Fever (dry)\nQ01.1,Fever (wet)\n"),
              HasSubstr("|Fever=Q01"));
  EXPECT_EQ(read_text("code,term\n132,Fever\n1324,Fever NOS\n"), "Fever NOS=1324|Fever=132");
}

TEST_F(TermForms, TheListedPartsOfATopographyAreNoTermsAlone) {
  EXPECT_EQ(
      read_text("Kode\tLvl\tTitle\nC44.5\tb\tbreast\nC44.5\tk\tSkin of :\nC44.5\tb\tback\n"
                "C50\t3\tBREAST\nC50.9\t4\t\"Breast, NOS\"\nC50.9\tincl\tMammary gland\n"),
      "BREAST=C50.9|Breast, NOS=C50.9|Mammary gland=C50.9|Skin of back=C44.5|Skin of breast=C44.5");
}

TEST_F(TermForms, ListedPartsWithoutOneBeginningAreLeftOutWithAWarning) {
  EXPECT_THAT(read_text("Kode\tLvl\tTitle\nC50.9\t4\tBreast\nC49.3\tb\taxilla\nC44.5\tk\tSkin of:\n"
                        "C44.5\tk\tNerves of:\nC44.5\tb\tback\n"),
              testing::AllOf(testing::StartsWith("Breast=C50.9/"),
                             HasSubstr("left out: 4, the first in line 3")));
}

TEST_F(TermForms, TooManyListedPartsAreRefused) {
  std::string table = "Kode\tLvl\tTitle\nC44.5\tk\tSkin of:\n";
  const std::string row = "C44.5\tb\t" + std::string(1000, 'x') + '\n';
  while (table.size() < 11'000'000) table += row;
  EXPECT_THAT(read_text(table),
              testing::AllOf(HasSubstr("terms.txt"), HasSubstr("k and b need more than 10 MB")));
}

TEST_F(TermForms, FindsTheColumnWithTheCodes) {
  EXPECT_EQ(read_text("Class ID,Preferred Label,Obsolete,CUI\nx/1,gout,false,\nx/2,dropsy,true,\n"),
            "gout=x/1");
  EXPECT_EQ(read_text("id,languageCode,term\n7,en,gout\n"), "gout=7");
  EXPECT_THAT(read_text("cui,key,term\n,7,gout\n"), HasSubstr("'cui' is empty"));
  EXPECT_EQ(read_text("cui,name\nX,heart attack | infarct\n"), "heart attack=X|infarct=X");
}

TEST_F(TermForms, AFileThatIsNoListIsRefused) {
  for (const auto& [bytes, cause] :
       {std::pair{R"({"label": "DRUG", "pattern": "aspirin"})", "JSON"},
        {"[\n \"gout\",\n \"acne\"\n]", "JSON"},
        {"<?xml version=\"1.0\"?>\n<ClaML>", "XML"},
        {"# A comment\n@prefix owl: <x> .", "RDF"},
        {"*NEWRECORD\nMH = Gout", "MeSH"},
        {"C0018099|ENG|P|L1|Gout|", "RRF"},
        {"terms:\n- name: gout\n  code: 7\n", "no list of terms"},
        {"The patient came to the ward with gout last night.\n", "no list of terms"}})
    EXPECT_THAT(read_text(bytes), testing::AllOf(HasSubstr("terms.txt"), HasSubstr(cause)));
}

TEST_F(TermForms, VagueWordsAreOptional) {
  for (const char* term : {"Gout, NOS", "Gout NOS", "Gout, NEC", "Unspecified Gout",
                           "Gout unspecified", "Gout, unspecified site"})
    EXPECT_EQ(without_optional_words(term), "Gout");
  for (const std::string term :
       {"Infection, nosocomial", "Ulcer, NOSE", "NOS", "Other and unspecified gout"})
    EXPECT_EQ(without_optional_words(term), term);
}

TEST_F(TermForms, AWrongLetterIsASlipOnlyBesideItsKeyOrOfLikeSound) {
  const auto terms = Terminology::open(save("t.csv", "code,term\nB,osteoblastoma\n"), {}).value();
  for (const char* slip : {"osteovlastoma", "ostioblastoma", "osteoblsatoma"})
    EXPECT_TRUE(terms.match(slip)) << slip;
  for (const char* word : {"osteoclastoma", "osteoplastoma"})
    EXPECT_FALSE(terms.match(word)) << word;
}

TEST_F(TermForms, AHistologyIsNotNamedAfterADrugWithItsNumber) {
  EXPECT_EQ(names({"8140", "8070"},
                  "code,term,vocabulary\n8140/3,glandular,ICDO3\n8070/"
                  "3,squamous,ICDO3\n8140,tablet,RxNorm\n"),
            "8070: squamous|8140: glandular!");
}

TEST_F(TermForms, OnlyAHierarchyOfPrefixesGivesNamesFromBelow) {
  EXPECT_EQ(names({"C50"}, "code,term\nC50,breast\nC50.0,nipple\n"),
            "C50: name=breast|C50: nipple");
  EXPECT_EQ(names({"428"}, "code,term\n4281,left heart failure\n"), "428: left heart failure");
  EXPECT_EQ(names({"4280", "4019"}, "code,term\n428.0,failure\n401.9,pressure\n"),
            "4019: pressure|4280: failure");
  EXPECT_EQ(names({"428.0"}, "code,term\n428.0,congestive\n428.1,left\n"),
            "428.0: name=congestive");
  for (const std::string prefix : {"DOID:", "C", ""}) {
    EXPECT_EQ(names({prefix + "1324"},
                    fmt::format("code,term\n{0}1324,lung cancer\n{0}13240,tooth loss\n", prefix)),
              prefix + "1324: name=lung cancer");
  }
}

TEST_F(TermForms, ALabelGetsTheNamesOfOneSystem) {
  const std::string table =
      "icd_code,icd_version,long_title\nE872,10,acidosis\nI10,10,pressure\nE8720,9,lapse\n4019,9,"
      "tension\n";
  EXPECT_EQ(names({"E872", "I10", "4019"}, table), "4019: tension|E872: acidosis|I10: pressure");
  EXPECT_EQ(names({"E872", "I10"}, table + "E872,9,sterility\n"), "E872: acidosis|I10: pressure!");
}

TEST_F(TermForms, ATableOfNamesGivesFieldsAndValuesButNoPatientsText) {
  TaskConfig task;
  const auto file = save(
      "names.csv",
      "field,value,name\nt,T1,\nsite,C50,breast\nT,T2,\nsite,c50,mamma\ner,,estrogen\n,T1,small\n");
  const auto lists = read_code_lists(file, "", true);
  ASSERT_TRUE(lists);
  add_labels_of_lists(*lists, task);
  EXPECT_THAT(task.labels, testing::ElementsAre("t=T1", "t=T2", "site=C50"));
  task = {.fields = {"site"}};
  add_labels_of_lists(*lists, task);
  EXPECT_THAT(task.labels, testing::ElementsAre("site=C50"));
  EXPECT_FALSE(read_code_lists(save("own.csv", "mrn,value,name\n1,rare,x\n"), "", true));
}

TEST(ValueProposals, NameOnlyAValueThatTheSpellingClearlyLooksLike) {
  const std::vector<std::string> stages{"T1", "T2", "T2b", "T10"},
      others{"left", "lung", "right", "C50", "G2", "small cell"};
  for (const auto& [spelling, value] : {std::pair{"pT2", "T2"},
                                        {"2", "T2"},
                                        {"T2a", "T2"},
                                        {"ypT2b", "T2b"},
                                        {"t 1", "T1"},
                                        {"II", "T2"},
                                        {"T3", ""},
                                        {"N2", ""},
                                        {"TX", ""}})
    EXPECT_EQ(proposed_value(spelling, stages), value) << spelling;
  for (const auto& [spelling, value] : {std::pair{"R", "right"},
                                        {"L", ""},
                                        {"Left side", "left"},
                                        {"C50.9", "C50"},
                                        {"C509", "C50"},
                                        {"non-small cell", ""},
                                        {"bilateral", ""}})
    EXPECT_EQ(proposed_value(spelling, others), value) << spelling;
}

}  // namespace
}  // namespace hippocrypt::task
