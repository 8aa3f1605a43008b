// Takes annotated notes through the bound on a patient, the noise, the ring and the tracker.

#include "federation/evaluation/patient_counts.hpp"

#include <gtest/gtest.h>

#include <cmath>
#include <numeric>

#include "federation/aggregator/evaluation_tracker.hpp"
#include "federation/client/evaluation/patient_counter.hpp"
#include "federation/client/evaluation/scored_units.hpp"
#include "federation/secagg/common/fixed_point.hpp"
#include "privacy/dp_sgd/privacy_engine.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::federation::patient_counts_test {

/// A patient counts fully with two of the four kinds, at an epsilon of about 1.
FederationConfig counting_config() {
  FederationConfig config;
  config.task = {"extraction", {"a", "b", "c", "d"}};
  config.hospitals.resize(3);
  config.evaluation = {
      .epsilon = 1,
      .clip = 2.001,
      .only = true,
      .split = ScoredSplit::all,
      .noise_multiplier = 3.73,
      .counting = {.source = CountSource::annotations, .entries = config.task.kinds}};
  return config;
}

notes::Note note_with(int patient, const char* facts) {
  return {std::to_string(patient),
          "1",
          "",
          facts,
          patient % 10 == 0 ? notes::Split::heldout : notes::Split::train,
          "x y"};
}

EvaluationResult noisy_result(const FederationConfig& config, const UnitCounts& of_each_hospital,
                              privacy::PrivateRound& round) {
  const std::size_t size = config.evaluation_values();
  const auto params =
      secagg::Params::create({.weights = {1, 5, 40}, .value_bits = 8, .counts = size}).value();
  std::vector<std::uint32_t> sum(size);
  for (const std::uint32_t weight : params.weights()) {
    EXPECT_TRUE(round.next_lot());
    std::vector<float> values(size - 1);
    auto own = round.accumulator(values.size());
    for (const auto& unit : of_each_hospital) own.add(unit);
    round.privatize(std::move(own), values);
    values.push_back(1);
    const auto encoded = secagg::encode(values, weight, params).value();
    for (std::size_t i = 0; i < size; ++i) sum[i] += encoded.words.reveal()[i];
  }
  Contributions all{1,
                    {"a", "b", "c"},
                    true,
                    {secagg::decode_mean(sum, params.weight_sum(), params)},
                    params.weights()};
  EvaluationTracker tracker{EvaluationResult::of(config)};
  tracker.take_counts(all, {});
  return tracker.result();
}

TEST(PatientCountsTest, TheIntervalsHoldTheTrueCountsIn95PercentOfTries) {
  constexpr std::uint64_t tries = 1000;
  const FederationConfig config = counting_config();
  notes::NoteFile file;
  for (int i = 0; i < 40; ++i) file.notes.push_back(note_with(i, i < 30 ? R"({"a":"x"})" : "text"));
  for (int i = 0; i < 20; ++i) file.notes.push_back(note_with(i, R"({"a":"y","b":["x","y"]})"));
  for (int i = 0; i < 10; ++i) file.notes.push_back(note_with(i, R"({"c":"x"})"));
  const double reduced = 30 * std::sqrt(2.0 / 3);
  const std::vector<double> truth{120, 81, 60 + reduced, 30 + reduced, reduced, 0};
  const ScoredUnits patients = scored_units(config, 0, file).value();
  UnitCounts units;
  for (const auto& patient : patients)
    units.push_back(PatientCounter{config}.of_annotations(patient));

  test_support::SeededRandom noise{1};
  privacy::SecretUniformSource sampler{noise};
  auto ledger = privacy::Ledger::in_memory().value();
  auto engine = privacy::PrivacyEngine::create(
                    evaluation_params(config.evaluation, {.delta = 1e-5, .budget = 1e9}), ledger,
                    {.units = units.size()}, {"run", "a", "1"}, sampler, noise, [] { return 0; })
                    .value();
  auto round = engine.begin_round(1, 3 * tries).value();
  std::vector<int> covered(truth.size());
  for (std::uint64_t i = 0; i < tries; ++i) {
    const auto counts = patient_estimates(noisy_result(config, units, round));
    for (std::size_t at = 0; at < truth.size(); ++at)
      covered[at] += counts.at(at).low <= truth[at] && truth[at] <= counts[at].high ? 1 : 0;
  }
  RecordProperty("covered", testing::PrintToString(covered));
  for (const int times : covered) EXPECT_GE(times, 950);
  EXPECT_LE(covered.front(), 990) << "The intervals are too wide, or the noise is too small.";
}

TEST(PatientCountsTest, CountsThatAreVoidHaveNoFigures) {
  EvaluationResult result = EvaluationResult::of(counting_config());
  result.history.rounds.push_back({0, {"a"}, 1, std::vector(result.size(), -1e9)});
  EXPECT_TRUE(result.verdict().contains("void"));
  EXPECT_TRUE(patient_estimates(result).empty());
}

TEST(PatientCountsTest, APatientStaysWithinTheClipAndCountsFullyInTheTotals) {
  const FederationConfig config = counting_config();
  const std::vector unit(50, note_with(1, R"({"a":"x","b":"x","c":"x","d":"x","other":"x"})"));
  const auto counts = PatientCounter{config}.of_annotations(unit);
  EXPECT_EQ(counts[0] + counts[1], 2);
  EXPECT_NEAR(std::inner_product(counts.begin(), counts.end(), counts.begin(), 0.0F), 4, 1e-5);
}

TEST(PatientCountsTest, AValueMatchesAsAWholeInItsKindOrInAny) {
  FederationConfig config = counting_config();
  const std::vector<std::string> values{"a= Low  dose ", "b=low dose", "low dose", "low", "rash"};
  config.evaluation.counting = {CountSource::predictions, 1, values, values};
  const task::Predictions found{{.mentions = {{"a", "LOW dose", {}, 0.9}, {"a", "rash", {}, 0.1}}}};
  EXPECT_EQ(PatientCounter{config}.of_predictions(found, 0.3),
            (std::vector<float>{1, 1, 0, 1, 0, 0}));
}

TEST(PatientCountsTest, ACodeCountsOnceAndOnlyIfThePatientHasOrHadIt) {
  FederationConfig config = counting_config();
  const std::vector<std::string> codes{"X or Y", "a=Z", "absent_a=Z", "V", "W"};
  config.evaluation.counting = {
      .source = CountSource::predictions, .entries = codes, .codes = codes};
  const PatientCounter counter{config, [](const notes::Mention& fact) { return fact.value; }};
  const auto counts = [&](const std::vector<notes::Mention>& facts) {
    const task::Predictions found{{.mentions = facts}};
    return counter.of_predictions(found, 0.3);
  };
  EXPECT_EQ(counts({{"a", "X"}, {"b", "Y"}, {"past_a", "Z"}}),
            (std::vector<float>{1, 1, 1, 0, 0, 0}));
  EXPECT_EQ(
      counts(
          {{"family_past_a", "X"}, {"possible_a", "V"}, {"absent_a", "Z"}, {"b", "Z"}, {"a", ""}}),
      (std::vector<float>{1, 0, 0, 1, 0, 0}));
  const auto all = counts({{"a", "X"}, {"a", "Z"}, {"absent_a", "Z"}, {"a", "V"}, {"a", "W"}});
  EXPECT_NEAR(std::inner_product(all.begin(), all.end(), all.begin(), 0.0F), 4, 1e-5);
}

TEST(PatientCountsTest, TheVerdictDependsOnThePatientsThatTrainingCanUse) {
  const auto verdict = [](double usable, double bound = 3000, std::uint32_t hospitals = 3) {
    EvaluationResult result = EvaluationResult::of(counting_config());
    result.settings.counting.training = {bound, 1000, 200};
    result.history.rounds.push_back({0, {}, hospitals, {9000, usable, 90, 90, 90, -3}});
    return result.verdict();
  };
  EXPECT_TRUE(verdict(2000).ends_with("is likely to work."));
  EXPECT_TRUE(verdict(1010).ends_with("too noisy to be sure."));
  EXPECT_TRUE(verdict(500).ends_with("only in part."));
  EXPECT_TRUE(verdict(2000, 500).ends_with("only in part."));
  EXPECT_TRUE(verdict(100).ends_with("is unlikely to work."));
  EXPECT_NE(verdict(100).find("any with \"d\"."), std::string::npos);
  EXPECT_NE(verdict(100, 3000, 2).find("only 2 of the 3 hospitals"), std::string::npos);
}

}  // namespace hippocrypt::federation::patient_counts_test
