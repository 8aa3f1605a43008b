#pragma once
// The strategies that a program has added with hippocrypt::register_strategy.

#include <memory>
#include <optional>
#include <string>

#include "federation/aggregator/strategies/strategy.hpp"

namespace hippocrypt::federation {

/// Returns what was registered under `name` in this process, if anything.
std::optional<StrategyInfo> registered_strategy(const std::string& name);

/// Makes the strategy that the configuration selects, built in or registered. A registered one gets
/// checked updates, cannot throw, and has its state saved under its name. Errors: invalid_config
/// (the name is not registered), those of its factory.
Result<std::unique_ptr<Strategy>> configured_strategy(const AggregationConfig& config);

}  // namespace hippocrypt::federation
