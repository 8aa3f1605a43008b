// The verdict from paired losses tells a model that reads the note from one that knows the form.

#include "task/scoring/loss_judgement.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "federation/client/evaluation/paired_losses.hpp"
#include "task/scoring/note_blind_model.hpp"

namespace hippocrypt::task {
namespace loss_judgement_test {

constexpr std::size_t vocabulary = 1000;

/// The answer is a stock token, the input's own token, and another stock token.
TokenSequence copying_pair(std::uint32_t own) {
  return {{1, own, 2, own, 3}, {false, false, true, true, true}};
}

/// Judges models with these losses for the stock tokens and for the copied one.
Judgement judged(std::pair<float, float> before, std::pair<float, float> after,
                 std::uint32_t patients = 10) {
  federation::HospitalData data{};
  for (std::uint32_t own = 100; own < 300; ++own) data.train.push_back({{copying_pair(own)}});
  std::vector<float> first, last;
  for (std::uint32_t patient = 0; patient < patients; ++patient) {
    data.heldout.push_back(copying_pair(100 + patient));
    data.heldout_patients.push_back(patient);
    first.insert(first.end(), {before.first, before.second, before.first});
    last.insert(last.end(), {after.first, after.second, after.first});
  }
  federation::PairedLosses paired{data, vocabulary};
  paired.before = first;
  EXPECT_TRUE(paired.by_patient().empty());
  paired.after = last;
  return judge_losses(paired.by_patient(), "base model", "the notes", false);
}

TEST(NoteBlindModelTest, ItsProbabilitiesAddUpToOneAndIgnoreTheInput) {
  NoteBlindModel baseline{vocabulary};
  for (const std::uint32_t own : {7U, 7U, 8U}) baseline.learn(copying_pair(own));
  double sum = 0;
  for (std::uint32_t own = 0; own < vocabulary; ++own)
    sum += std::exp(-static_cast<double>(baseline.losses(copying_pair(own)).at(1)));
  EXPECT_NEAR(sum, 1, 1e-4);
  TokenSequence other_input = copying_pair(7);
  other_input.tokens[1] = 8;
  EXPECT_EQ(baseline.losses(other_input), baseline.losses(copying_pair(7)));
}

TEST(LossJudgementTest, AModelThatReadsTheNoteHasHelped) {
  EXPECT_EQ(judged({7, 7}, {0.1F, 0.1F}).outcome, TrainingOutcome::helped);
  EXPECT_EQ(judged({0.1F, 0.1F}, {7, 7}).outcome, TrainingOutcome::worse);
  EXPECT_EQ(judged({7, 7}, {0.1F, 0.1F}, 5).outcome, TrainingOutcome::unclear);
}

TEST(LossJudgementTest, LearningTheFormAloneIsNotEnough) {
  const Judgement form = judged({7, 7}, {0.01F, 5.5F});
  EXPECT_EQ(form.outcome, TrainingOutcome::unclear);
  EXPECT_THAT(form.finding, ::testing::HasSubstr("does not clearly beat"));
}

TEST(LossJudgementTest, NorIsALowerLossThatCostsContent) {
  const Judgement lost = judged({7, 1}, {0.01F, 2});
  EXPECT_EQ(lost.outcome, TrainingOutcome::unclear);
  EXPECT_THAT(lost.finding, ::testing::HasSubstr("the loss rose from 1.0000 to 2.0000"));
}

}  // namespace loss_judgement_test
}  // namespace hippocrypt::task
