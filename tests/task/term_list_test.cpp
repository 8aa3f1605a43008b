// A list finds its terms as people write them, joins a head's mentions, and teaches with doubt.
#include "clinical/terms/term_list.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>

#include "clinical/heads/head_loss.hpp"
#include "task/config/mention_outputs.hpp"

namespace hippocrypt::task {
namespace {

using HeadMentions = std::vector<std::pair<std::string, double>>;

/// Returns the values that are found, with a star behind those of the head.
std::string found_in(const TermList& list, std::string_view text, const HeadMentions& of_head) {
  std::vector<notes::Mention> mentions;
  for (const auto& [value, confidence] : of_head) {
    const std::size_t at = text.find(value);
    mentions.push_back({"a", value, notes::TextPlace{at, at + value.size()}, confidence});
  }
  std::vector<notes::Sentence> sentences;
  std::string values;
  for (const notes::Mention& one : list.find(text, sentences, mentions, 0.5))
    values += fmt::format("[{}]{}", one.value, one.found_by == found_by_model ? "*" : "");
  return values;
}

std::string listed_in(const std::vector<std::string>& terms, std::string_view text,
                      const HeadMentions& of_head = {}) {
  TermList list;
  for (const std::string& term : terms) list.add("a", term);
  list.finish();
  return found_in(list, text, of_head);
}

/// Returns the list of a head that has learned from `terms`, and from so many more of one pattern.
std::shared_ptr<const TermList> learned_list(std::uint32_t structure,
                                             const std::vector<std::string>& terms,
                                             const std::string& pattern = {}, int more = 0) {
  TaskConfig task{.structure = structure};
  for (const std::string& term : terms) task.terms.edit().push_back("a=" + term);
  for (int i = 0; i < more; ++i) task.terms.edit().push_back(fmt::format("a={}{}", pattern, i));
  return TermList::of(task);
}

TEST(TermListTest, ADashBeforeAResultIsNoMinusSign) {
  for (const char* text :
       {"PR-, HER2+", "(PR-)", "PR- tumor", "ER+ PR -", "PR -/HER2 +", "PR\u2212."})
    EXPECT_NE(listed_in({"PR-"}, text), "") << text;
  for (const char* text :
       {"PR - positive", "PR- POSITIVE", "PR - see addendum", "PR- 80 %", "PR -\nweakly stained",
        "PR \u2013 pending", "PR- and ER-positive", "PR-: strong"})
    EXPECT_EQ(listed_in({"PR-"}, text), "") << text;
}

TEST(TermListTest, NonCountsHoweverItIsSpaced) {
  for (const std::string non :
       {"Non-", "non- ", "non - ", "non -", "non ", "non", "non- \n", "non\u2013"}) {
    const std::string text = "Findings of a " + non + "small cell carcinoma.";
    EXPECT_EQ(listed_in({"small cell carcinoma"}, text), "") << text;
    EXPECT_TRUE(listed_in({"non-small cell carcinoma"}, text).ends_with("small cell carcinoma]"))
        << text;
  }
}

TEST(TermListTest, ANegatingPrefixCountsInOtherLanguagesAndOnlyInItsSentence) {
  EXPECT_EQ(listed_in({"kleinzelliges Karzinom"}, "Nicht-kleinzelliges Karzinom."), "");
  EXPECT_EQ(listed_in({"kleincellig carcinoom"}, "Een niet kleincellig carcinoom."), "");
  EXPECT_EQ(listed_in({"小细胞肺癌"}, "诊断为非小细胞肺癌。"), "");
  EXPECT_EQ(listed_in({"small cell"}, "This is a non\nsmall cell carcinoma."), "");
  EXPECT_EQ(listed_in({"asthme"}, "Tabac : non\n\nAsthme depuis dix ans."), "[Asthme]");
  EXPECT_EQ(listed_in({"asthme"}, "Tabac : non\n- asthme"), "[asthme]");
}

TEST(TermListTest, AnArticleIsNoLetterOfATerm) {
  for (const char* text : {"Had hepatitis A.", "Hepatitis A vaccine", "had hepatitis a vaccine",
                           "Had hepatitis a, too"})
    EXPECT_NE(listed_in({"hepatitis A"}, text), "") << text;
  for (const char* text :
       {"She had hepatitis a second time", "HEPATITIS A YEAR AGO", "hepatitis a year ago"})
    EXPECT_EQ(listed_in({"hepatitis A"}, text), "") << text;
  EXPECT_EQ(listed_in({"A", "vitamin A deficiency"}, "A man has a Vitamin a deficiency"),
            "[Vitamin a deficiency]");
}

TEST(TermListTest, AnAbbreviationThatIsNoWordMatchesInAnyCase) {
  EXPECT_EQ(listed_in({"COVID-19", "COVID", "COPD", "HIV", "HER2", "MG", "MAP", "WAS", "gout"},
                      "Covid-19, covid, copd, hiv, Her2; her 2 sons, 5 mg, a map was"),
            "[Covid-19][covid][copd][hiv][Her2]");
}

TEST(TermListTest, ATestInBracketsIsNoAbbreviation) {
  const std::vector<std::string> terms{"cholecystitis", "computed tomography", "hypertension"};
  EXPECT_EQ(listed_in(terms, "cholecystitis (CT). CT; cholecystitis (CHL, HIDA). CHL"),
            "[cholecystitis][cholecystitis]");
  EXPECT_EQ(listed_in(terms, "computed tomography (CT, native), hypertension (HTN)"),
            "[computed tomography][CT][hypertension][HTN]");
}

TEST(TermListTest, FindsTermsInScriptsWithoutSpaces) {
  const std::vector<std::string> terms{"アスピリン", "てんかん", "胃がん",
                                       "HER2",       "당뇨병",   "เบาหวาน"};
  EXPECT_EQ(
      listed_in(terms,
                "既往にてんかんがある。胃がんでHER2が陽性、アスピリン100mgを内服。バイアスピリン"),
      "[てんかん][胃がん][HER2][アスピリン]");
  EXPECT_EQ(listed_in(terms, "ｱｽﾋﾟﾘﾝと胃か\u3099ん"), "[ｱｽﾋﾟﾘﾝ][胃か\u3099ん]");
  EXPECT_EQ(listed_in(terms, "당뇨병이 있다 เป็นโรคเบาหวานมานาน"), "[당뇨병][เบาหวาน]");
}

TEST(TermListTest, AReleasedHeadKeepsItsRules) {
  const std::vector<std::string> terms{"PR-", "COPD", "gout"};
  const std::string text = "PR - positive, copd, mild gout";
  EXPECT_EQ(found_in(*learned_list(2, terms, "x", 500), text, {{"mild gout", 0.6}}),
            "[PR -][mild gout]*");
  EXPECT_EQ(found_in(*learned_list(3, terms, "x", 500), text, {{"mild gout", 0.6}}),
            "[copd][gout]");
}

TEST(TermListTest, AHeadIsTrustedLessBesideManyShortTerms) {
  const auto beside = [](const std::string& pattern, int count) {
    std::vector<notes::Sentence> sentences;
    const auto list = learned_list(3, {"gout"}, pattern, count);
    const auto found = list->find("mild gout, acne", sentences,
                                  {{"a", "mild gout", notes::TextPlace{0, 9}, 0.9},
                                   {"a", "acne", notes::TextPlace{11, 15}, 0.5}},
                                  0.3);
    return fmt::format("{}; {:.2f}", found.at(0).value, found.at(1).confidence);
  };
  EXPECT_EQ(beside("a long name ", 500), "mild gout; 0.50");
  EXPECT_EQ(beside("short ", 20), "mild gout; 0.50");
  EXPECT_EQ(beside("short ", 500), "mild gout; 0.17");
  EXPECT_EQ(beside("word", 500), "gout; 0.17");
}

TEST(TermListTest, TakesTheLongestMatchOfWholeWords) {
  EXPECT_EQ(listed_in({"cancer", "breast cancer", "breast cancer type 1", "HER"},
                      "Breast cancer type 12, cancerous, cancer-free; breast, cancer. HER2"),
            "[Breast cancer][cancer][cancer]");
  EXPECT_EQ(listed_in({"Hodgkin lymphoma", "HER2+", "atrial"},
                      "non-Hodgkin lymphoma, HER2- and HER-2+ in a trial"),
            "[HER-2+]");
  EXPECT_EQ(listed_in({"糖尿病"}, "有糖尿病史 \xff"), "[糖尿病]");
}

TEST(TermListTest, IgnoresCaseAccentsNumberAndPossessives) {
  const std::vector<std::pair<std::string, std::string>> alike{
      {"Sjögren syndrome", "SJOGREN’S SYNDROME"},
      {"Meniere", "Me\u0301nie\u0300re"},
      {"allergy", "allergies"},
      {"bone metastasis", "bone\u00a0metastases"},
      {"embolus", "emboli"},
      {"abscess", "abscesses"},
      {"headaches", "headache"},
      {"virus", "viruses"},
      {"tumor maligno", "tumores malignos"},
      {"leukemia", "leukaemias"},
      {"tumor", "tumour"},
      {"Graves disease", "Graves' disease"},
      {"beta thalassemia", "beta-thalassemia"}};
  for (const auto& [term, text] : alike) EXPECT_EQ(listed_in({term}, text), '[' + text + ']');
  EXPECT_EQ(listed_in({"testis", "scabies", "ketosis"}, "tests, scabs and ketones"), "");
}

TEST(TermListTest, CrossesWrappedLinesButNoItemsOrCells) {
  const std::string start = "The patient was admitted to the ward last night because of a severe ";
  EXPECT_EQ(listed_in({"chest pain"}, start + "chest\r\npain that had begun at rest."),
            "[chest pain]");
  EXPECT_EQ(listed_in({"chest pain"}, "Has chest\npain.\n- chest\n- pain\nChest\nPain"),
            "[chest pain]");
  EXPECT_EQ(listed_in({"hypertension"}, start + "hyper-\ntension."), "[hyper- tension]");
  EXPECT_EQ(listed_in({"chest pain"}, "Examined: chest\n\nPain: none\nchest\tpain"), "");
}

TEST(TermListTest, ShortAbbreviationsKeepTheirCase) {
  EXPECT_EQ(listed_in({"ALL", "AIDS", "UTI", "gout"}, "All aids for ALL, AID, UTIs, GOUT and AIDS"),
            "[ALL][UTIs][GOUT][AIDS]");
  EXPECT_EQ(listed_in({"ALL", "GOUT"}, "all have gout"), "[gout]");
}

TEST(TermListTest, ADefinedAbbreviationCountsWithinItsNote) {
  const std::vector<std::string> terms{"cystic fibrosis", "myotonic dystrophy", "pneumonia"};
  EXPECT_EQ(listed_in(terms, "CF: cystic fibrosis (CF), cf. CFTR. DM (myotonic dystrophy), DMs"),
            "[CF][cystic fibrosis][CF][DM][myotonic dystrophy][DMs]");
  EXPECT_EQ(listed_in(terms, "CF and pneumonia (RLL). RLL"), "[pneumonia]");
}

TEST(TermListTest, AHeadOnlyAddsToTheListOrWidensItsMatches) {
  const std::string text = "familial polyposis, mild gout, colon cancer, iron overload (IO). IO";
  EXPECT_EQ(listed_in({"polyposis", "gout", "colon cancer"}, text,
                      {{"familial polyposis", 0.9},
                       {"mild gout", 0.4},
                       {"cancer", 0.9},
                       {"iron overload", 0.6}}),
            "[familial polyposis]*[gout][colon cancer][iron overload]*[IO]*[IO]*");
}

TEST(TermListTest, DoesNotDependOnTheOrderOrRepeatsOfItsTerms) {
  TermList one, other;
  for (const char* term : {"Gouts", "gout", "ALL", "all"}) one.add("a", term);
  for (const char* term : {"all", "gout", "ALL", "Gouts", "gout"}) other.add("a", term);
  one.finish();
  other.finish();
  EXPECT_EQ(one.entries(), (std::vector<std::string>{"a=ALL", "a=all", "a=gout"}));
  EXPECT_EQ(one.digest(), other.digest());
  EXPECT_TRUE(one.remove("all"));
  EXPECT_FALSE(one.remove("all"));
  EXPECT_EQ(one.entries(), (std::vector<std::string>{"a=ALL", "a=gout"}));
  EXPECT_NE(one.digest(), other.digest());
}

TEST(TermListTest, AnUnmatchedWordIsNotTaughtAsSurelyOutside) {
  const HeadLayout layout =
      head_layout({.type = "extraction", .kinds = {"a"}, .tagging = Tagging::mentions});
  Matrix logits{6, layout.outputs()};
  for (std::size_t i = 0; i < logits.size(); ++i) {
    const bool is_edge = i % layout.outputs() > 1;
    logits.values()[i] = 5 + std::sin(static_cast<float>(i)) + (is_edge ? edge_offset : 0);
  }
  // Each word has its tag and its marks. The last note says nothing about the kind.
  constexpr std::uint8_t first = unlisted_tag + begin_tag, second = unlisted_tag + inside_tag;
  const std::vector<std::uint8_t> listed{
      unlisted_tag,       1, first, 0, second, 0, unlisted_filler_tag, 0, outside_tag, 1,
      unannotated_target, 1};
  const std::vector<std::uint8_t> annotated{outside_tag, 1, begin_tag,   0, inside_tag,  0,
                                            outside_tag, 0, outside_tag, 1, outside_tag, 1};
  Matrix gradient = logits, of_annotated = logits;
  head_loss(layout, listed, gradient.view());
  head_loss(layout, annotated, of_annotated.view());
  EXPECT_LT(gradient(0, 1), 0.05F * of_annotated(0, 1));
  EXPECT_GT(gradient(3, 1), 5 * gradient(0, 1));
  EXPECT_NEAR(gradient(4, 1), of_annotated(4, 1), 1e-6F);
  EXPECT_EQ(gradient(5, 1), 0);
  for (std::size_t i = 0; i < logits.size(); ++i) {
    Matrix above = logits, below = logits;
    above.values()[i] += 0x1p-5F;
    below.values()[i] -= 0x1p-5F;
    EXPECT_NEAR(
        16 * (head_loss(layout, listed, above.view()) - head_loss(layout, listed, below.view())),
        static_cast<double>(gradient.values()[i]), 5e-3)
        << i;
  }
}

}  // namespace
}  // namespace hippocrypt::task
