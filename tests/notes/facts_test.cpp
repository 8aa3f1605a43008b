// Facts of notes: as JSON, in their texts and against each other.

#include "task/notes/facts.hpp"

#include <gtest/gtest.h>

#include "clinical/annotations/fact_scores.hpp"
#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {
namespace {

TEST(Facts, StandByKindInAlphabeticalOrderAndEachOnce) {
  const std::vector<Mention> facts{
      {"drug", "b"}, {"diagnosis", "say \"ah\""}, {"drug", "a"}, {"drug", "b"}};
  const std::string json = R"({"diagnosis":["say \"ah\""],"drug":["b","a"]})";
  EXPECT_EQ(print_facts(facts), json);
  EXPECT_EQ(parse_facts(json).value(),
            (std::vector<Mention>{{"diagnosis", "say \"ah\""}, {"drug", "b"}, {"drug", "a"}}));
  EXPECT_EQ(print_facts({}), "{}");
  EXPECT_EQ(print_facts({{"a\\b", "\t\x7f/µ"}, {"c", ""}}),
            "{\"a\\\\b\":[\"\\t\x7f/µ\"],\"c\":[\"\"]}");
  EXPECT_EQ(parse_facts(R"({"drug":"a"})").value(), (std::vector<Mention>{{"drug", "a"}}));
  EXPECT_FALSE(
      parse_facts("{\"a\":" + std::string(100'000, '[') + std::string(100'000, ']') + "}"));
  for (const char* bad : {"", "[]", "{\"drug\":[1]}", "{\"drug\":[\"a\"]"}) {
    EXPECT_EQ(parse_facts(bad).error().code, Errc::malformed) << bad;
  }
}

TEST(Facts, TakeOneLineEachWhateverTheirValuesHold) {
  const std::vector<Mention> facts{{"drug", "b\r\n  c"},
                                   {"diagnosis", " say \"ah\" "},
                                   {"drug", "a"},
                                   {"drug", "b c"},
                                   {"drug", "\n"}};
  EXPECT_EQ(print_fact_lines(facts), "\ndiagnosis: say \"ah\"\ndrug: b c\ndrug: a\n");
  EXPECT_EQ(print_fact_lines({}), "\n");
}

TEST(FactPlace, IsThatOfWholeWordsWhateverTheirCapitalsAndSpaces) {
  EXPECT_EQ(find_value("family MI, then MI", "mi"), (TextPlace{7, 9}));
  EXPECT_EQ(find_value("Chest\n  pain, pain", "chest pain"), (TextPlace{0, 12}));
  EXPECT_EQ(find_value("on Gürtelrose", "rose"), std::nullopt);
  EXPECT_EQ(find_value("(-5 mg)", "-5 mg"), (TextPlace{1, 6}));
  EXPECT_EQ(find_value("anything", " "), std::nullopt);
  EXPECT_EQ(find_value("", "a"), std::nullopt);
}

TEST(FactScores, CountTheSameWordsStrictlyAndOverlapsLeniently) {
  const std::string text = "severe chest pain since noon, aspirin 75 mg, no fever";
  const std::vector<Mention> there{
      {"finding", "severe chest pain"}, {"drug", "aspirin 75 mg"}, {"absent_finding", "fever"}};
  const auto counts = compare_facts(text, there,
                                    {{"finding", "chest pain"},
                                     {"finding", "Severe  chest pain"},
                                     {"finding", "severe chest pain"},
                                     {"drug", "aspirin"},
                                     {"diagnosis", "fever"}});
  EXPECT_EQ(counts.at("finding"), (FactCounts{1, 2, 1, 1})) << "repeated and overlapping ones";
  EXPECT_EQ(counts.at("drug"), (FactCounts{1, 1, 0, 1}));
  EXPECT_EQ(counts.at("absent_finding"), (FactCounts{1, 0, 0, 0}));
  EXPECT_EQ(counts.at("diagnosis"), (FactCounts{0, 1, 0, 0})) << "another kind";
  const FactScore strict = score_of(sum_of(counts), Match::strict);
  EXPECT_DOUBLE_EQ(strict.precision, 1.0 / 4);
  EXPECT_DOUBLE_EQ(strict.recall, 1.0 / 3);
  EXPECT_DOUBLE_EQ(strict.f1, 2.0 / 7);
  EXPECT_EQ(score_of({}, Match::lenient).f1, 0.0);
}

TEST(FactScores, FindTheMostPairs) {
  // The first found value overlaps both true ones, the second only the first.
  const auto counts =
      compare_facts("a b c d", {{"x", "a b"}, {"x", "c d"}}, {{"x", "b c"}, {"x", "a"}});
  EXPECT_EQ(counts.at("x"), (FactCounts{2, 2, 0, 2}));
}

TEST(FactScores, IntervalsHoldTheScoreAndNarrowWithPatients) {
  const auto patients = [](std::size_t count) {
    std::vector<CountsByKind> all;
    for (std::size_t i = 0; i < count; ++i) all.push_back({{"drug", {2, 2, i % 2 + 1, 2}}});
    return all;
  };
  const ScoreInterval few = f1_interval(patients(20), "", Match::strict);
  const ScoreInterval many = f1_interval(patients(2000), "drug", Match::strict);
  EXPECT_LT(few.low, 0.75);
  EXPECT_GT(few.high, 0.75);
  EXPECT_LT(many.high - many.low, 0.3 * (few.high - few.low));
  const ScoreInterval none = f1_change_interval(patients(20), patients(20), Match::strict);
  EXPECT_EQ(none.low, 0.0);
  EXPECT_EQ(none.high, 0.0);
}

}  // namespace
}  // namespace hippocrypt::notes
