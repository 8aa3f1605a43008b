#pragma once
// Aggregation strategies: how the hospitals' updates of a round become the next global adapter.

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// All that a strategy learns of one round. An update is a hospital's trained adapter values minus
/// the global ones that it started from, and is already differentially private.
struct Contributions {
  std::uint32_t round = 0;             ///< from 1
  std::vector<std::string> hospitals;  ///< that contributed, in the order of the configuration
  /// True with secure aggregation: `updates` then holds one vector, the weighted mean.
  bool summed = false;
  std::vector<std::vector<float>> updates;  ///< one for each of `hospitals`, unless `summed`
  std::vector<std::uint32_t> weights;       ///< of `hospitals`; public, at least 1

  /// Returns the weighted mean of the updates, with or without secure aggregation.
  std::vector<double> mean() const;
};

/// The aggregator's rule. One object serves one run, and is called from one thread at a time.
class Strategy {
 public:
  virtual ~Strategy() = default;

  /// Returns the next global values, as many as `global` has. There is at least one update, and all
  /// are finite and as long as `global`. After an error or an exception the round is skipped, and
  /// restore() is called with the last state.
  virtual Result<std::vector<float>> apply(std::span<const float> global,
                                           const Contributions& contributions) = 0;

  /// Returns a remark for the summary of the round that was applied last; may be empty.
  virtual std::string note() const { return {}; }

  /// Returns what the strategy carries from round to round, such as momentum. The aggregator stores
  /// it with every round, under the strategy's name.
  virtual std::vector<std::uint8_t> save() const { return {}; }
  /// Restores what save() returned, when a run resumes.
  virtual Status restore(std::span<const std::uint8_t> state) {
    if (state.empty()) return {};
    return Error{Errc::malformed, "a state was saved, but this strategy does not restore one"};
  }
};

/// What register_strategy needs to know of a strategy.
struct StrategyInfo {
  /// The value of aggregation.strategy that selects it: letters, digits, '-', '_' and '.'.
  std::string name;
  /// Whether it reads each hospital's own update, which rules out secure aggregation. Otherwise it
  /// is always given the weighted mean alone (`summed`).
  bool needs_each_update = false;
  /// Makes the strategy for one run. Settings of its own go into this function's closure.
  std::function<std::unique_ptr<Strategy>()> make;
};

/// Adds a strategy for all runs of this process; call it before the name is set in a Config. Only
/// the process with the aggregator needs it: the hospitals of a real federation do not. Errors:
/// invalid_config (no valid name, no `make`, or a name that is taken).
Status register_strategy(StrategyInfo info);

}  // namespace hippocrypt
