#pragma once
// Every built-in strategy, one row each: what the program chooses from, checks and lists.

#include <memory>
#include <span>
#include <string_view>

#include "federation/aggregator/strategies/strategy.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

struct StrategyRow {
  const char* name = nullptr;
  std::unique_ptr<Strategy> (*make)(const AggregationConfig& config) = nullptr;
  bool needs_each_update = false;  ///< so it excludes secure aggregation
  std::string_view keys;           ///< of [aggregation] that it reads, with blanks between
  std::string_view summary;        ///< one line
  std::string_view source;         ///< of the algorithm
  /// The server's learning rate where the file gives none; null: 1.
  double (*usual_rate)(const AggregationConfig& config) = nullptr;

  StrategyKind kind() const;
};

/// In the order of StrategyKind.
std::span<const StrategyRow> strategy_table();
const StrategyRow& strategy_row(StrategyKind kind);
std::unique_ptr<Strategy> make_strategy(const AggregationConfig& config);

/// Fewest contributors of a round that the strategy can use: 1, or what krum needs for its
/// guarantee.
std::uint32_t fewest_contributors(const AggregationConfig& config);

/// Returns the fewest contributors of a round that counts. `smallest_sum` is that of secure
/// aggregation, or else 1.
std::uint32_t round_quorum(const FederationConfig& config, std::uint32_t smallest_sum);

}  // namespace hippocrypt::federation
