// The thresholds keep their promise on populations whose true accuracy and recall are known.

#include "clinical/review/thresholds.hpp"

#include <gtest/gtest.h>

#include "base/random.hpp"

namespace hippocrypt::app {
namespace {

/// A confidence is uniform, and an answer is right with probability 0.6 + 0.4 times it. Those above
/// t therefore have the accuracy 0.8 + 0.2 t.
std::vector<ScoredAnswer> drawn_answers(SeededSequence& random, std::size_t patients) {
  std::vector<ScoredAnswer> answers(patients);
  for (ScoredAnswer& one : answers) {
    one.confidence = random.uniform();
    one.is_right = random.uniform() < 0.6 + 0.4 * one.confidence;
  }
  return answers;
}

TEST(ThresholdsTest, NoGuessPasses) {
  std::vector<ScoredAnswer> answers(200, {0.99, true});
  EXPECT_EQ(accuracy_threshold(answers, 0.9).value, 0.9);
  answers.resize(300, {0.4, true});
  EXPECT_EQ(accuracy_threshold(answers, 0.9).passing, 200U);
}

TEST(ThresholdsTest, EveryCaseCountsButOnePatientProvesLittle) {
  std::vector<ScoredAnswer> answers(100, {0.9, true, 1});
  EXPECT_EQ(accuracy_threshold(answers, 0.9).passing, 0U);
  answers.assign(300, {0.9, true});
  answers.resize(360, {0.9, false, 1});
  EXPECT_EQ(accuracy_threshold(answers, 0.9).passing, 0U);
  EXPECT_EQ(accuracy_threshold(answers, 0.9).patients, 301U);
}

TEST(Thresholds, AccuracyIsMissedNoMoreOftenThanStated) {
  SeededSequence random{1, "answers"};
  for (const std::size_t patients : {100U, 600U}) {
    int missed = 0;
    double share = 0;
    for (int draw = 0; draw < 400; ++draw) {
      const Threshold found = accuracy_threshold(drawn_answers(random, patients), 0.9);
      if (found.passing > 0 && found.value < 0.5) ++missed;
      share += (1 - found.value) / 400;
    }
    EXPECT_LE(missed, 20) << patients;
    EXPECT_TRUE(patients < 600 || share > 0.1) << "an oracle answers one half, and this " << share;
  }
}

TEST(Thresholds, RightBlanksDoNotMakeUpForWrongValues) {
  std::vector<ScoredAnswer> answers(800, {0.99, true, 0, true});
  for (int i = 0; i < 200; ++i) answers.push_back({0.99, i % 5 != 0});
  const Threshold found = accuracy_threshold(answers, 0.9);
  EXPECT_EQ(found.value, 1) << "96 % of all answers are right, but only 80 % of the values";
  EXPECT_EQ(found.for_blanks, 0.9);
  EXPECT_EQ(found.passing, 800U);
  EXPECT_EQ(found.passing_blanks, 800U);
}

TEST(Thresholds, AFewBlanksWaitForReviewAndCostTheValuesNothing) {
  std::vector<ScoredAnswer> answers(59, {0.99, true});
  answers.resize(70, {0.99, true, 0, true});
  const Threshold found = accuracy_threshold(answers, 0.95);
  EXPECT_EQ(found.passing, 59U);
  EXPECT_EQ(found.for_blanks, 1);
}

TEST(Thresholds, ValuesAndBlanksTogetherMissNoMoreOftenThanStated) {
  SeededSequence random{1, "two kinds"};
  int missed = 0;
  for (int draw = 0; draw < 1000; ++draw) {
    // Both kinds fall just short of the target, so every answer that passes is a miss.
    std::vector<ScoredAnswer> answers(300);
    for (ScoredAnswer& one : answers)
      one = {0.5 + random.uniform() / 2, random.uniform() < 0.899, 0, random.uniform() < 0.5};
    if (accuracy_threshold(answers, 0.9).passing > 0) ++missed;
  }
  EXPECT_LE(missed, 50);
}

TEST(Thresholds, WithoutAnyErrorNinetyFivePercentTakesFiftyNinePatients) {
  EXPECT_EQ(patients_needed(0.95), 59U);
  EXPECT_EQ(accuracy_threshold({}, 0.95).passing, 0U);
  std::vector<ScoredAnswer> answers(58, {0.9, true});
  EXPECT_EQ(accuracy_threshold(answers, 0.95).value, 1);
  answers.push_back({0.8, true});
  EXPECT_EQ(accuracy_threshold(answers, 0.95).passing, 59U);
  EXPECT_EQ(recall_threshold(std::vector(58, 0.7), 0.95).passing, 0U);
  EXPECT_EQ(recall_threshold(std::vector(59, 0.7), 0.95).value, 0.7);
}

TEST(Thresholds, EqualConfidencesAreAnsweredTogetherOrNotAtAll) {
  std::vector<ScoredAnswer> answers(400, {1, true});
  answers.insert(answers.end(), 100, {1, false});
  EXPECT_EQ(accuracy_threshold(answers, 0.9).passing, 0U);
}

TEST(Thresholds, RecallIsMissedNoMoreOftenThanStated) {
  SeededSequence random{1, "cases"};
  int missed = 0;
  for (int draw = 0; draw < 1000; ++draw) {
    std::vector<double> probabilities(200);
    for (double& one : probabilities) one = random.uniform();
    if (recall_threshold(probabilities, 0.9).value > 0.1) ++missed;
  }
  EXPECT_LE(missed, 50);
  EXPECT_GE(missed, 10) << "the limit wastes its risk";
}

}  // namespace
}  // namespace hippocrypt::app
