// [federation], [secagg], [aggregation], [evaluation].

#include <algorithm>

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr IntegerRule hospitals{0, most_hospitals};
constexpr RealRule below_one{"of 0 or more and below 1", 0, 1, Includes::low};
constexpr RealRule below_half{"of 0 or more and below 0.5", 0, 0.5, Includes::low};

/// Offers the built-in strategies, those that are registered, and the one that `config` names.
Field strategy_choice(AggregationConfig& config) {
  const std::vector<StrategyKind> built_in = strategy_kinds();
  std::vector<std::string> words = registered_strategy_names();
  for (auto kind = built_in.rbegin(); kind != built_in.rend(); ++kind) {
    words.emplace(words.begin(), to_string(*kind));
  }
  const auto now = static_cast<std::size_t>(
      std::find(words.begin(), words.end(), config.strategy_name()) - words.begin());
  if (now == words.size()) words.push_back(config.strategy_name());
  return Choice{words, now, [&config, built_in, words](std::size_t index) {
                  const bool is_built_in = index < built_in.size();
                  config.strategy = is_built_in ? built_in[index] : StrategyKind::registered;
                  config.registered_name = is_built_in ? "" : words[index];
                }};
}

}  // namespace

SettingRows settings_of(RoundRules& config) {
  return {
      {"quorum", whole(config.quorum, hospitals), Use::other,
       "minimum number of hospitals for a round to count. 0 means a majority, or what secure "
       "aggregation needs if that is more"},
      {"deadline_s", real(config.deadline_s, above_zero), Use::other,
       "time that a round waits for hospitals that are still training, in seconds"},
      {"grace_s", real(config.grace_s, above_zero), Use::other,
       "time that a round waits for unresponsive hospitals, and after the deadline, in seconds; at "
       "least 3 × `heartbeat_s`"},
      {"retry_cap", whole(config.retry_cap, {0, 1000}), Use::other,
       "number of retries of a round without a quorum before the run stops"},
      {"uncounted_rounds", whole(config.uncounted_rounds, {1, 10000}), Use::other,
       "number of rounds that a hospital pays for without being in their sum; it then skips the "
       "remaining rounds"},
      {"chunk_kib", whole(config.chunk_kib, {1, 4096}), Use::other,
       "chunk size in which large messages are sent, in KiB"},
      {"heartbeat_s", real(config.heartbeat_s, above_zero), Use::other,
       "interval between a hospital's heartbeats, in seconds"},
  };
}

SettingRows settings_of(SecAggConfig& config) {
  return {
      {"enabled", flag(config.enabled), Use::result,
       "whether secure aggregation is used; with false, the aggregator sees each hospital's "
       "update"},
      {"threshold", whole(config.threshold, hospitals), Use::result,
       "number of hospitals needed to unmask a sum. 0 means the smallest safe number, which is "
       "more than "
       "half of hospitals + `colluders`"},
      {"colluders", whole(config.colluders, hospitals), Use::result,
       "how many hospitals may collude with the aggregator without learning another's update; at "
       "most the number of hospitals − 2"},
      {"min_contributors", whole(config.min_contributors, hospitals), Use::result,
       "minimum number of hospitals in a sum; at least 3"},
      {"neighbours", whole(config.neighbours, {0, 254}), Use::result_if_set,
       "number of hospitals with which each one shares masks; 0 is all others. The recipe derives "
       "it "
       "for [large studies with shared noise](explanation/shared-noise.md#many-hospitals)"},
      {"value_bits", whole(config.value_bits, {8, 30}), Use::result,
       "fixed-point precision of an update, in bits. `value_bits` + log2 of the sum of the "
       "hospitals' weights must be at most 32, so 30 allows a sum of 4"},
      {"range", real(config.range, above_zero), Use::result,
       "largest absolute value in an update; larger values are clamped"},
  };
}

SettingRows settings_of(AggregationConfig& config) {
  return {
      {"strategy", strategy_choice(config), Use::result,
       "how the aggregator combines the hospitals' updates into the next adapter. A program in "
       "C++ or Python can add its own"},
      {"learning_rate", real(config.learning_rate, above_zero), Use::result,
       "`fedavgm`, `fedadam`, `fedyogi`, `fedadagrad`: the aggregator's learning rate. "
       "With the three adaptive strategies it is about how far a value should move in a round",
       "1; `fedavgm`: 1 − `momentum`; adaptive: 0.01"},
      {"momentum", real(config.momentum, below_one), Use::result,
       "`fedavgm`: momentum at the aggregator"},
      {"beta1", real(config.beta1, below_one), Use::result,
       "`fedadam`, `fedyogi`: decay of the mean update"},
      {"beta2", real(config.beta2, below_one), Use::result,
       "`fedadam`, `fedyogi`: decay of the mean squared update"},
      {"tau", real(config.tau, above_zero), Use::result,
       "`fedadam`, `fedyogi`, `fedadagrad`: added to the denominator, like Adam's epsilon; smaller "
       "is more adaptive"},
      {"proximal", real(config.proximal, zero_or_more), Use::result,
       "`fedprox`: weight (mu) of the proximal term that pulls a hospital towards the global "
       "adapter; 0 is `fedavg`"},
      {"norm_bound", real(config.norm_bound, above_zero), Use::result,
       "`norm-bound`: the L2 norm to which updates are clipped"},
      {"trim", real(config.trim, below_half), Use::result,
       "`trimmed-mean`: the fraction of hospitals that is dropped at each end, per coordinate"},
      {"faulty", whole(config.faulty, hospitals), Use::result,
       "`krum`: the number of malicious hospitals that it tolerates; every round needs 2 × "
       "`faulty` + 3 hospitals"},
  };
}

SettingRows settings_of(EvaluationConfig& config) {
  constexpr IntegerRule rounds{0, 1'000'000};
  constexpr RealRule clip{"from 0 to 1000000", 0, 1e6, Includes::both};
  return {
      {"epsilon", real(config.epsilon, zero_or_more), Use::result_if_set,
       "privacy budget for all evaluations of the run together; 0 turns them off"},
      {"every", whole(config.every, rounds), Use::result_if_set,
       "number of rounds between evaluations; the best of these rounds is kept. 0 evaluates only "
       "before and after training. A run without noise and without `epsilon` uses the exact "
       "[held-out loss](how-to/training.md#the-best-model)"},
      {"before", flag(config.before), Use::result_if_set,
       "whether the adapter that training starts from is scored too; the recipe turns it off for a "
       "head without `adapter.start`"},
      {"content", flag(config.content), Use::result_if_set,
       "whether written answers also get a content score: the F1 of the phrases that they copy "
       "from their input. `init` and `study create` turn it on"},
      {"patience", whole(config.patience, rounds), Use::result_if_set,
       "early stopping: number of evaluations in a row without a gain that end the run; 0 never "
       "stops early"},
      {"clip", real(config.clip, clip), Use::result_if_set,
       "largest L2 norm of one patient's counts, or the largest loss; the noise grows with it. 0 "
       "means 10 for the loss, 8 for facts, 1 for a confusion matrix and 2 for other labels"},
      {"only", flag(config.only), Use::result_if_set,
       "whether the run only evaluates the adapter that it starts from, and trains nothing"},
      {"split", choice(config.split, std::array{ScoredSplit::heldout, ScoredSplit::all}),
       Use::result_if_set,
       "which patients are scored; `all` needs `only`, and suits hospitals that took no part in "
       "training"},
      {"count",
       choice(config.counting.source,
              std::array{CountSource::none, CountSource::annotations, CountSource::predictions}),
       Use::result_if_set,
       "makes the run count all patients instead of training: by their `annotations`, or by the "
       "`predictions` of the adapter that it starts from"},
      {"count_first", flag(config.counting.comes_first), Use::result_if_set,
       "whether a study counts patients by their annotations before it trains, under one consent"},
      {"count_epsilon", real(config.counting.epsilon, above_zero), Use::result_if_set,
       "privacy budget of a count of patients"},
      {"values", Values{&config.counting.values}, Use::result_if_set,
       "public list of facts to count patients by, each as `KIND=VALUE` or `VALUE`; without it, "
       "they are counted by the task's labels or kinds"},
      {"codes", Values{&config.counting.codes}, Use::result_if_set,
       "public list of codes to count patients by, instead of `values`; an entry is `CODE` or "
       "`CODE or CODE`, and may begin with `KIND=`"},
      {"code_limits", Values{&config.counting.code_limits}, Use::result_if_set,
       "domains or vocabularies that each kind's codes must be in, as `KIND=NAME`"},
      {"code_threshold", real(config.counting.code_threshold, zero_to_one), Use::result_if_set,
       "lowest score of a term that gives its code; 0 means the default of `extract`"},
      {"terminology", path(config.counting.terminology), Use::other,
       "this hospital's table of terms and codes, which `codes` needs"},
      {"assertion", path(config.counting.assertion), Use::other,
       "this hospital's run or adapter of a second model, which decides the assertions of counted "
       "predictions"},
  };
}

}  // namespace hippocrypt::federation
