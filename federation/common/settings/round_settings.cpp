// [federation], [secagg], [aggregation].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr IntegerRule hospitals{0, most_hospitals};
constexpr RealRule below_one{"of 0 or more and below 1", 0, 1, Includes::low};
constexpr RealRule below_half{"of 0 or more and below 0.5", 0, 0.5, Includes::low};

}  // namespace

SettingRows settings_of(RoundRules& config) {
  return {
      {"quorum", whole(config.quorum, hospitals), Use::other,
       "the fewest hospitals in a round that counts. 0 means a majority, or what secure "
       "aggregation needs if that is more"},
      {"deadline_s", real(config.deadline_s, above_zero), Use::other,
       "seconds that a round waits for hospitals that are working"},
      {"grace_s", real(config.grace_s, above_zero), Use::other,
       "seconds that a round waits for silent hospitals, and after the deadline; at least 3 × "
       "`heartbeat_s`"},
      {"retry_cap", whole(config.retry_cap, {0, 1000}), Use::other,
       "how often a round without a quorum is repeated before the run stops"},
      {"chunk_kib", whole(config.chunk_kib, {1, 4096}), Use::other,
       "size of the pieces in which long messages travel, in KiB"},
      {"heartbeat_s", real(config.heartbeat_s, above_zero), Use::other,
       "seconds between two signs of life of a hospital"},
  };
}

SettingRows settings_of(SecAggConfig& config) {
  return {
      {"enabled", flag(config.enabled), Use::result,
       "false: the aggregator sees every hospital's update"},
      {"threshold", whole(config.threshold, hospitals), Use::result,
       "hospitals needed to unmask a sum. 0 means the smallest safe number, which is more than "
       "half of hospitals + `colluders`"},
      {"colluders", whole(config.colluders, hospitals), Use::result,
       "how many hospitals may collude with the aggregator without learning another's update; at "
       "most the number of hospitals − 2"},
      {"min_contributors", whole(config.min_contributors, hospitals), Use::result,
       "the fewest hospitals in a sum, from 3"},
      {"value_bits", whole(config.value_bits, {8, 31}), Use::result,
       "bits of a value in fixed point, at most 30. The sum of the hospitals' weights must fit "
       "above them in 32 bits"},
      {"range", real(config.range, above_zero), Use::result,
       "the largest magnitude of a value of an update; larger ones are clamped"},
  };
}

SettingRows settings_of(AggregationConfig& config) {
  return {
      {"strategy", choice(config.strategy, strategy_kinds()), Use::result,
       "how updates become the next adapter"},
      {"learning_rate", real(config.learning_rate, above_zero), Use::result,
       "`fedavgm`, `fedadam`, `fedyogi`, `fedadagrad`, `scaffold`: the server's learning rate. "
       "With the three adaptive strategies it is about how far a value should move in a round",
       "1; `fedavgm`: 1 − `momentum`; adaptive: 0.01"},
      {"momentum", real(config.momentum, below_one), Use::result,
       "`fedavgm`: momentum at the server"},
      {"beta1", real(config.beta1, below_one), Use::result,
       "`fedadam`, `fedyogi`: decay of the mean update"},
      {"beta2", real(config.beta2, below_one), Use::result,
       "`fedadam`, `fedyogi`: decay of the mean squared update"},
      {"tau", real(config.tau, above_zero), Use::result,
       "`fedadam`, `fedyogi`, `fedadagrad`: smaller is more adaptive"},
      {"proximal", real(config.proximal, zero_or_more), Use::result,
       "`fedprox`: how strongly a hospital is pulled back to the adapter with which the round "
       "began; 0 is `fedavg`"},
      {"norm_bound", real(config.norm_bound, above_zero), Use::result,
       "`norm-bound`: the L2 norm to which longer updates are cut"},
      {"trim", real(config.trim, below_half), Use::result,
       "`trimmed-mean`: the fraction of hospitals cut off at either end of every value"},
      {"faulty", whole(config.faulty, hospitals), Use::result,
       "`krum`: the number of hostile hospitals that it withstands; every round needs 2 × "
       "`faulty` + 3 hospitals"},
  };
}

}  // namespace hippocrypt::federation
