#pragma once
// The engine's strategies implement the public interface. A strategy is arithmetic: it knows
// neither time nor who was awaited.

#include <cstdint>

#include "base/bytes.hpp"
#include "federation/common/round_config.hpp"
#include "hippocrypt/strategy.hpp"

namespace hippocrypt::federation {

using hippocrypt::Contributions;
using hippocrypt::Strategy;

/// What the constructor of a built-in strategy with settings takes.
struct StrategySetup {
  AggregationConfig config;
  std::uint64_t total_weight = 1;  ///< of all hospitals of the federation
};

}  // namespace hippocrypt::federation
