// brat's annotations: attributes, events, offsets and kinds.

#include "tests/notes/annotated_files.hpp"

namespace hippocrypt::notes {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using BratTest = AnnotatedFiles;

TEST_F(BratTest, TextsBecomePromptsWithTheirFacts) {
  const auto file = value_of(read_brat("He takes aspirin 75 mg. No dia, betes. Earlier: a gout.\n",
                                       "T2\tStrength 17 22\t75 mg\r\n"
                                       "T1\tDrug 9 16\taspirin\r\n"
                                       "R1\tStrength-Drug Arg1:T2 Arg2:T1\r\n"
                                       "T3\tDisease 27 30;32 37\tdia betes\r\n"
                                       "A1\tNegation T3\r\n"
                                       "T4\tDisease 50 54\tgout\r\n"
                                       "A2\tStatus T4 past\r\n"
                                       "#1\tAnnotatorNotes T1\tsure?\r\n\r\n"));
  const Note& note = file.notes.at(0);
  EXPECT_EQ(note.text, "He takes aspirin 75 mg. No dia, betes. Earlier: a gout.");
  EXPECT_EQ(facts_json(note), R"({"absent_disease":["dia betes"],"drug":["aspirin"],)"
                              R"("past_disease":["gout"],"strength":["75 mg"]})");
  EXPECT_THAT(marked_in(note), ElementsAre("drug:aspirin@9", "strength:75 mg@17",
                                           "absent_disease:dia, betes@27", "past_disease:gout@50"));
  EXPECT_TRUE(has_valid_spans(note));
  EXPECT_EQ(file.report.count_of("relations"), 1U);
  for (const FindingCount& found : file.report.findings) {
    EXPECT_FALSE(found.finding.changes_reading) << found.finding.key;
  }
}

TEST_F(BratTest, ATabAtTheEndOfALineIsNoPartOfTheFact) {
  const auto file = value_of(read_brat("gout", "T1\tDx 0 4\tgout\t\nA1\tNegation T1\t\n"));
  EXPECT_EQ(facts_json(file.notes.at(0)), R"({"absent_dx":["gout"]})");
  EXPECT_EQ(file.report.count_of("trimmed_mentions"), 1U);
}

TEST_F(BratTest, ABrokenLineIsNamed) {
  for (const std::string line : {"T2 Drug 1 2 x", "T2\tDrug 1\tx", "T1\tDrug 1 2\tb", "E1\tT1",
                                 "A1 Negation T1", "A1\tNegation"}) {
    EXPECT_THAT(brat_facts("ab", "T1\tDrug 0 1\ta\n" + line), HasSubstr("a.ann: line 2 must"));
  }
}

TEST_F(BratTest, AttributesBecomePrefixesInAFixedOrder) {
  const std::pair<std::string, std::string> cases[] = {
      {"Negated @ True", "absent_"},
      {"is_negated @ yes", "absent_"},
      {"Negation @ False", ""},
      {"Negation @ NotNegated", ""},
      {"Polarity @ NEG", "absent_"},
      {"Polarity @ -1", "absent_"},
      {"Present @ no", "absent_"},
      {"Assertion @ present", ""},
      {"Assertion @ possible", "possible_"},
      {"Assertion @ conditional", "conditional_"},
      {"Assertion @ associated_with_someone_else", "nonpatient_"},
      {"Experiencer @ other", "nonpatient_"},
      {"Certainty @ Hypothetical", "hypothetical_"},
      {"Temporality @ Unknown", ""},
      {"Severity @ High", ""},
      {"Speculated @", "possible_"},
      {"Temporality @ Past\nA2\tExperiencer @ Family\nM3\tNegation @", "absent_family_past_"}};
  for (const auto& [attribute, prefix] : cases) {
    for (const std::string target : {"T1", "E1"}) {
      std::string lines = "T1\tDx 0 4\tgout\nE1\tDx:T1\nA1\t" + attribute;
      while (lines.find('@') != std::string::npos) lines.replace(lines.find('@'), 1, target);
      EXPECT_EQ(brat_facts("gout", lines), "{\"" + prefix + "dx\":[\"gout\"]}") << lines;
    }
  }
}

TEST_F(BratTest, EachEventOfATriggerHasItsOwnAttributes) {
  EXPECT_EQ(brat_facts("statin",
                       "T1\tDrug 0 6\tstatin\nE1\tDrug:T1\nE2\tDrug:T1\n"
                       "A1\tTemporality E1 Past\nA2\tTemporality E2 Future\n"),
            R"({"hypothetical_drug":["statin"],"past_drug":["statin"]})");
}

TEST_F(BratTest, TheStatusOfAnArgumentCountsForItsEvent) {
  EXPECT_EQ(brat_facts("Denies smoking",
                       "T1\tTobacco 7 14\tsmoking\nT2\tStatusTime 0 6\tDenies\n"
                       "E1\tTobacco:T1 Status:T2\nA1\tStatusTimeVal T2 none\n",
                       {.kinds = {"tobacco"}}),
            R"({"absent_tobacco":["smoking"]})");
}

TEST_F(BratTest, UnknownAttributesAreListedAndCanBeMapped) {
  const std::string lines =
      "T1\tDx 0 1\ta\nT2\tDx 2 3\tb\nA1\tStatus T1 stopped\nA2\tTemplate T2\nA3\tSide T1 left\n";
  EXPECT_THAT(brat_facts("a b", lines), AllOf(HasSubstr("Status:stopped, Template;"),
                                              HasSubstr("--attribute Status:stopped=MEANING")));
  const auto file = value_of(
      read_brat("a b", lines, {.attributes = {"status:Stopped=past+absent", "Template=drop"}}));
  EXPECT_EQ(facts_json(file.notes[0]), R"({"absent_past_dx":["a"]})");
  EXPECT_THAT(file.report.remarks, Contains("attributes that do not change a fact: Side"));
  EXPECT_EQ(brat_facts("a b", lines, {.attributes = {"Status=ignore", "Template=present"}}),
            R"({"dx":["a","b"]})");
  EXPECT_THAT(brat_facts("a b", lines, {.attributes = {"Status=gone"}}),
              HasSubstr("'Status=gone' cannot be read"));
}

TEST_F(BratTest, KindsAreChosenRenamedAndMerged) {
  const std::string lines = "T1\tDrug 0 1\ta\nT2\tDx 2 3\tb\nT3\tSign 4 5\tc\nA1\tNegation T2\n";
  const auto facts = [&](std::vector<std::string> kinds) {
    return brat_facts("a b c", lines, {.kinds = std::move(kinds)});
  };
  EXPECT_EQ(facts({"DRUG"}), R"({"drug":["a"]})");
  EXPECT_EQ(facts({"*=x", "Drug"}), R"({"absent_x":["b"],"drug":["a"],"x":["c"]})");
  EXPECT_EQ(facts({"absent_dx=x", "Sign=x"}), R"({"x":["b","c"]})");
  EXPECT_THAT(facts({"Dose"}), HasSubstr("the kind dose; the kinds are drug, dx, sign"));
  EXPECT_THAT(facts({"Drug=a", "drug=b"}), HasSubstr("two names"));
  EXPECT_THAT(value_of(read_brat("a b c", lines)).report.remarks,
              Contains("mentions by kind: absent_dx 1, drug 1, sign 1"));
}

TEST_F(BratTest, TextsWithoutAnnotationsAreLeftOutUnlessKept) {
  write("brat/empty.txt", "Nothing new.");
  write("brat/empty.ann", "");
  write("brat/other.txt", "gout");
  write("brat/other.ann", "T1\tDx 0 4\tgout\n");
  write("brat/unread.txt", "Nobody has read this.");
  const auto file = value_of(read_brat("a", "T1\tDrug 0 1\ta\n", {.kinds = {"drug"}}));
  ASSERT_EQ(file.notes.size(), 2U);
  EXPECT_EQ(whole_text(file.notes[1]), "gout\nFacts:{}");
  EXPECT_EQ(file.report.count_of("without_annotations"), 1U);
  EXPECT_THAT(file.report.ignored_files, ElementsAre("unread.txt"));
  const auto kept = value_of(read_brat("a", "T1\tDrug 0 1\ta\n", {.empty_annotations = "keep"}));
  ASSERT_EQ(kept.notes.size(), 3U);
  EXPECT_EQ(whole_text(kept.notes[1]), "Nothing new.\nFacts:{}");
}

TEST_F(BratTest, OffsetsFitHoweverTheyWereCounted) {
  // Characters, UTF-16 units, bytes, CRLF as one, and with the byte order mark.
  for (const int begin : {9, 10, 13, 7, 11}) {
    const std::string place = std::to_string(begin) + " " + std::to_string(begin + 1);
    const auto file =
        value_of(read_brat("\xEF\xBB\xBFü😀\r\n\r\nb, a\r\n", "T1\tX " + place + "\ta"));
    EXPECT_THAT(marked_in(file.notes.at(0)), ElementsAre("x:a@11")) << begin;
    EXPECT_EQ(file.report.count_of("moved_mentions"), 0U) << begin;
  }
}

TEST_F(BratTest, OffsetsThatDoNotFitAreCounted) {
  const auto file = value_of(read_brat("ADMITTED with MI", "T1\tDx 5 7\tMI\nT2\tDx 0 4\tgout\n"));
  EXPECT_THAT(marked_in(file.notes.at(0)), ElementsAre("dx:MI@14"));
  EXPECT_EQ(file.report.count_of("moved_mentions"), 1U);
  EXPECT_EQ(file.report.count_of("lost_mentions"), 1U);
  EXPECT_THAT(brat_facts("another text", "T1\tDx 0 4\tgout\n"), HasSubstr("annotations fits"));
}

TEST_F(BratTest, AMentionMayCrossALineBreak) {
  for (const std::string quote : {"chest pain", "chest\npain"}) {
    const auto file = value_of(read_brat("chest\r\npain", "T1\tSign 0 11\t" + quote));
    EXPECT_EQ(facts_json(file.notes.at(0)), R"({"sign":["chest pain"]})");
    EXPECT_THAT(marked_in(file.notes[0]), ElementsAre("sign:chest\npain@0"));
  }
}

}  // namespace
}  // namespace hippocrypt::notes
