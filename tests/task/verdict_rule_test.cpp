#include "task/config/verdict_rule.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "task/scoring/judgement.hpp"

namespace hippocrypt::task {
namespace {

constexpr ScoreGain clear_gain{0.1, 0.2}, no_gain{0, 0.2}, clear_harm{-0.2, -0.1};

TEST(VerdictRule, HelpNeedsAGainOverTheStartAndEveryBaseline) {
  EXPECT_EQ(outcome_of({CountKind::facts, clear_gain}), TrainingOutcome::helped);
  EXPECT_EQ(outcome_of({CountKind::facts, no_gain}), TrainingOutcome::unclear);
  EXPECT_EQ(outcome_of({CountKind::rouge, clear_gain, {clear_gain}}), TrainingOutcome::helped);
  EXPECT_EQ(outcome_of({CountKind::rouge, clear_gain, {clear_gain, clear_harm}}),
            TrainingOutcome::unclear);
  EXPECT_EQ(outcome_of({CountKind::rouge, clear_gain}), TrainingOutcome::unclear);
  EXPECT_EQ(outcome_of({CountKind::rouge, std::nullopt, {clear_gain}}), TrainingOutcome::unclear);
  EXPECT_EQ(outcome_of({CountKind::rouge, clear_harm, {clear_gain}}), TrainingOutcome::worse);
}

TEST(VerdictRule, AHigherLossDecidesOnlyIfTheMeasureShowsNoChange) {
  EXPECT_EQ(outcome_of({CountKind::facts, no_gain, {}, true}), TrainingOutcome::worse);
  EXPECT_EQ(outcome_of({CountKind::facts, clear_gain, {}, true}), TrainingOutcome::helped);
  EXPECT_EQ(outcome_of({CountKind::rouge, clear_gain, {no_gain}, true}), TrainingOutcome::unclear);
}

TEST(VerdictRule, APairedGainCountsAlthoughTheIntervalsOverlap) {
  const TaskConfig facts{extraction_type().name};
  const TaskMeasure start{{"strict F1", 0.5, 0.2, 0.8}, 60, 6, 0, {0.2, 0.5, 0.8}, 60};
  TaskMeasure model{{"strict F1", 0.55, 0.24, 0.86}, 60, 6, 0, {0.24, 0.55, 0.86}, 60};
  EXPECT_EQ(judge(facts, {model, start}).outcome, TrainingOutcome::helped);
  EXPECT_EQ(judge(facts, {start, model}).outcome, TrainingOutcome::worse);
  model.patients = 5;
  EXPECT_THAT(judge(facts, {model, start}).sentence(),
              ::testing::MatchesRegex("It is unclear .* needs at least 6 patients."));
}

}  // namespace
}  // namespace hippocrypt::task
