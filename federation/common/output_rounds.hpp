#pragma once
// Divides head.rounds among the three phases of an output adapter. All steps have the same sampling
// rate and noise, so a phase's share of the rounds is its share of the privacy budget.

#include <algorithm>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

enum class OutputPhase : std::uint8_t { token_counts, second_moments, rows };

struct OutputRounds {
  /// The whitening is refined so many times, each from the moments under the one before.
  static constexpr std::uint32_t stages = 3;
  static constexpr std::uint32_t fewest = 8;

  std::uint32_t counts = 0, of_stage = 0, all = 0;

  static OutputRounds of(const FederationConfig& config) {
    if (config.head.rounds == 0) return {};
    const std::uint32_t rounds = config.head.rounds;
    return {std::max(1U, rounds / 8), std::max(1U, rounds / 40), rounds};
  }
  std::uint32_t moments() const { return stages * of_stage; }
  std::uint32_t before_rows() const { return counts + moments(); }
};

}  // namespace hippocrypt::federation
