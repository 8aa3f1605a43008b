// Takes exact counts through the hospitals' noise, the ring of secure aggregation and the tracker.

#include <gtest/gtest.h>

#include "federation/aggregator/evaluation_tracker.hpp"
#include "federation/client/evaluation/scored_units.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "federation/secagg/common/fixed_point.hpp"
#include "privacy/dp_sgd/privacy_engine.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::federation::private_evaluation_test {

struct Case {
  const char* name;
  task::CountLayout layout;
  double clip;
  std::vector<float> counts;  ///< of each of three hospitals
  double truth;
  double widest;  ///< that the mean interval may be
};

EvaluationResult planned(task::CountLayout layout, double clip, std::uint32_t rounds) {
  return {{.epsilon = 4, .clip = clip, .noise_multiplier = 1.5}, layout, "patient", 1e-5, rounds};
}

/// Returns the ring's sum of three hospitals' noisy counts, with unequal weights and few bits.
Contributions noisy_sum(const Case& given, privacy::PrivateRound& round) {
  const std::size_t size = given.counts.size();
  const auto params =
      secagg::Params::create({.weights = {1, 5, 40}, .value_bits = 8, .counts = size + 1}).value();
  std::vector<std::uint32_t> sum(size + 1);
  for (const std::uint32_t weight : params.weights()) {
    std::vector<float> values(size);
    EXPECT_TRUE(round.next_lot());
    round.privatize(round.accumulator(size), values);
    for (std::size_t i = 0; i < size; ++i)
      values[i] += given.counts[i] / static_cast<float>(given.clip);
    values.push_back(1);
    const auto encoded = secagg::encode(values, weight, params).value();
    for (std::size_t i = 0; i <= size; ++i) sum[i] += encoded.words.reveal()[i];
  }
  return {1,
          {"a", "b", "c"},
          true,
          {secagg::decode_mean(sum, params.weight_sum(), params)},
          params.weights()};
}

std::vector<Case> cases() {
  std::vector<float> rare_labels(90);
  rare_labels.front() = 100;
  return {
      {"loss", {task::CountKind::loss}, 10, {250, 750}, 2.5, 0.4},
      {"facts", {task::CountKind::facts}, 8, {200, 100, 150}, 400.0 / 650, 0.06},
      {"no_true_fact", {task::CountKind::facts}, 8, {0, 20, 350}, 0, 0.12},
      {"five_patients", {task::CountKind::facts}, 8, {10, 5, 5}, 2.0 / 3, 0.9},
      {"two_labels", {task::CountKind::confusion, 2}, 1, {40, 10, 10, 40}, 0.8, 0.06},
      {"one_answer", {task::CountKind::confusion, 3}, 1, {60, 0, 0, 30, 0, 0, 10, 0, 0}, 0.25, 0.2},
      {"perfect", {task::CountKind::confusion, 3}, 1, {9, 0, 0, 0, 9, 0, 0, 0, 9}, 1, 0.25},
      {"rare_labels", {task::CountKind::labels, 30}, 2, rare_labels, 1.0 / 30, 1}};
}

TEST(PrivateEvaluationTest, TheIntervalHoldsTheTrueMeasureIn95PercentOfTries) {
  constexpr std::uint64_t tries = 1000;
  test_support::SeededRandom noise{1};
  privacy::SecretUniformSource sampler{noise};
  for (const Case& given : cases()) {
    const EvaluationResult plan = planned(given.layout, given.clip, 1);
    auto ledger = privacy::Ledger::in_memory().value();
    auto engine = privacy::PrivacyEngine::create(
                      evaluation_params(plan.settings, {.delta = 1e-5, .budget = 1e9}), ledger,
                      {.units = 1}, {"run", "a", "1"}, sampler, noise, [] { return 0; })
                      .value();
    auto round = engine.begin_round(1, 3 * tries).value();
    int covered = 0;
    double width = 0;
    for (std::uint64_t i = 0; i < tries; ++i) {
      EvaluationTracker tracker{plan};
      Contributions sum = noisy_sum(given, round);
      tracker.take_counts(sum, {});
      const task::Estimate measure = plan.measure_of(tracker.result().history.rounds.at(0));
      covered += measure.low <= given.truth && given.truth <= measure.high ? 1 : 0;
      width += (measure.high - measure.low) / tries;
    }
    RecordProperty(given.name, covered);
    EXPECT_GE(covered, 950) << given.name;
    EXPECT_LT(width, given.widest) << given.name;
  }
}

/// Plays rounds that begin with these losses, and restarts after each. The adapter of a round is
/// its number, and a loss of 0 stands for no score. Another hospital scores from `other_from` on.
/// The run ends before its last `unplayed` rounds.
EvaluationTracker play(const std::vector<float>& losses, std::uint32_t patience,
                       std::uint32_t other_from = 99, std::uint32_t unplayed = 0) {
  EvaluationResult plan = planned({}, 10, static_cast<std::uint32_t>(losses.size()) - 1 + unplayed);
  plan.settings.every = 1;
  plan.settings.patience = patience;
  EvaluationTracker tracker{plan};
  for (std::uint32_t done = 0; done < losses.size() && !tracker.is_out_of_patience(); ++done) {
    const float loss = losses[done];
    Contributions all{done + 1,
                      {done < other_from ? "a" : "b"},
                      false,
                      {{7, 100 * loss, 1000 - 100 * loss, loss > 0 ? 1.0F : 0.0F}},
                      {3}};
    tracker.take_counts(all, {static_cast<float>(done)});
    EXPECT_EQ(all.updates.front(), std::vector{7.0F});
    tracker.end_round(done + 1, {static_cast<float>(std::min(done + 1, plan.rounds_planned))});
    const Bytes strategy{1, 2}, saved = tracker.save(strategy);
    tracker = EvaluationTracker{plan};
    EXPECT_EQ(tracker.restore(saved).value(), strategy);
  }
  return tracker;
}

TEST(PrivateEvaluationTest, KeepsTheBestTrainedRound) {
  EXPECT_EQ(play({5, 4, 2, 3, 4}, 0).kept_adapter(), std::vector{2.0F});
  EXPECT_TRUE(play({5, 4, 2, 3, 4}, 0).result().verdict().starts_with("Training helped"));
  EXPECT_EQ(play({1, 4, 3}, 0).kept_adapter(), std::vector{2.0F});
  EXPECT_TRUE(play({1, 4, 3}, 0).result().verdict().starts_with("Training made the model worse"));
  EXPECT_TRUE(play({3.01F, 3}, 0).result().verdict().starts_with("It is unclear"));
}

TEST(PrivateEvaluationTest, StopsAfterEvaluationsInARowWithoutAGain) {
  const EvaluationTracker tracker = play({5, 4, 5, 3, 4, 4, 1, 1}, 2);
  EXPECT_EQ(tracker.kept_adapter(), std::vector{3.0F});
  EXPECT_EQ(tracker.result().history.rounds_trained, 6U);
}

TEST(PrivateEvaluationTest, AnEarlyEndKeepsOnlyARoundThatHasBeatenALaterOne) {
  const auto stored = EvaluationTracker::read(play({5, 2, 3}, 0, 99, 4).save({}));
  ASSERT_TRUE(stored);
  EXPECT_TRUE(stored->has_result());
  EXPECT_EQ(stored->kept_adapter(), std::vector{1.0F});
  EXPECT_FALSE(play({5, 3, 2}, 0, 99, 4).has_result());
  EXPECT_FALSE(play({5}, 0, 99, 4).has_result());
  EXPECT_TRUE(play({5, 3, 2}, 0).has_result());
}

TEST(PrivateEvaluationTest, TheLaterAdapterWinsWhereScoresCannotBeCompared) {
  EXPECT_EQ(play({5, 2, 3}, 1, 2).kept_adapter(), std::vector{2.0F});
  EXPECT_TRUE(play({5, 2, 3}, 1, 2).result().verdict().starts_with("It is unclear"));
  EXPECT_EQ(play({5, 2, 0}, 1).kept_adapter(), std::vector{2.0F});
}

TEST(PrivateEvaluationTest, AHospitalRefusesAnImpossibleHistoryAndKeepsItsOwnSettings) {
  const EvaluationResult own = play({5, 4}, 0).result();
  const auto with = [&own](const char* place, const nlohmann::ordered_json& value) {
    auto document = evaluation_json(own);
    document[nlohmann::ordered_json::json_pointer{place}] = value;
    return with_history(own, as_bytes(document.dump()));
  };
  EXPECT_EQ(with("/epsilon", 0.1).value().settings.epsilon, 4);
  EXPECT_FALSE(with("/version", 2));
  EXPECT_FALSE(with("/kept_round", 2));
  EXPECT_FALSE(with("/evaluations/0/counts", {1}));
  EXPECT_FALSE(with("/evaluations/0/counts/0", nullptr));
  EXPECT_FALSE(with("/evaluations/0/scored_by", 0));
  EXPECT_FALSE(with("/evaluations/0/hospitals/0", "<b>"));
  EXPECT_FALSE(with_history(own, {}));
}

}  // namespace hippocrypt::federation::private_evaluation_test
