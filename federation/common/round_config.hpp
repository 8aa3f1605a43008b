#pragma once
// How rounds are held and how updates become the next adapter: the sections [federation], [secagg]
// and [aggregation] of the TOML file, checked by settings.

#include <cstdint>
#include <string>
#include <vector>

namespace hippocrypt::federation {

/// Everything else about time and retries is derived from these.
struct RoundRules {
  std::uint32_t quorum = 0;        ///< fewest contributors of a round that counts; 0: derived
  double deadline_s = 3600;        ///< of a round; who shows signs of life is awaited until then
  double grace_s = 120;            ///< for whoever is silent, and after the deadline
  std::uint32_t retry_cap = 3;     ///< how often a round without quorum is tried again
  std::uint32_t chunk_kib = 4096;  ///< KiB of a message that travel at once
  double heartbeat_s = 10;         ///< between two signs of life
  std::uint32_t uncounted_rounds = 2;  ///< that a hospital pays for before it stops paying
};

/// Secure aggregation (federation/secagg): the aggregator learns only the sum.
struct SecAggConfig {
  bool enabled = true;
  std::uint32_t threshold = 0;  ///< hospitals that can unmask; 0: the least safe one
  std::uint32_t colluders = 0;  ///< hospitals that may help a hostile aggregator
  std::uint32_t min_contributors = 3;
  std::uint32_t neighbours = 0;   ///< with which a hospital shares masks; 0: all others
  std::uint32_t value_bits = 24;  ///< of a value in fixed point, its sign included
  double range = 8;               ///< largest magnitude of a value of an update
};

/// What the aggregator makes of a round's updates; `fedprox` has a part at the
/// hospitals too. It is the place of a row in aggregator/strategies/strategy_table.cpp, which
/// also defines the two functions below. A row needs a name here only if code asks for it.
enum class StrategyKind : std::uint8_t {
  fedavg,
  fedprox,
  fedavgm,
  fedadam,
  fedyogi,
  fedadagrad,
  norm_bound,
  median,
  trimmed_mean,
  krum,
  geometric_median,
  registered = 255  ///< has no row: a program has added it, and AggregationConfig names it
};
const char* to_string(StrategyKind kind);
/// The built-in ones.
std::vector<StrategyKind> strategy_kinds();
/// Returns the names that this process has given to hippocrypt::register_strategy.
std::vector<std::string> registered_strategy_names();

struct AggregationConfig {
  StrategyKind strategy = StrategyKind::fedavg;
  double learning_rate = 1;          ///< of the server
  double momentum = 0.9;             ///< fedavgm
  double beta1 = 0.9, beta2 = 0.99;  ///< fedadam, fedyogi
  double tau = 1e-3;                 ///< fedadam, fedyogi, fedadagrad: added to the root
  double proximal = 0.01;            ///< fedprox: mu
  double norm_bound = 1;             ///< norm_bound: L2 norm that an update is cut to
  double trim = 0.2;                 ///< trimmed_mean: share cut off at either end
  std::uint32_t faulty = 1;          ///< krum: hostile hospitals that it withstands
  std::string registered_name = {};  ///< with StrategyKind::registered

  /// Returns the value of aggregation.strategy.
  std::string strategy_name() const {
    return strategy == StrategyKind::registered ? registered_name : to_string(strategy);
  }
};

}  // namespace hippocrypt::federation
