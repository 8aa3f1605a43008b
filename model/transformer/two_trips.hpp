#pragma once
// The forward pass with two round trips a block instead of four.
//
// Let W write to the residual stream x, and let R read it behind a norm with the gain g. Then
//   R·norm(x + W·a) = (R·(g⊙x) + (R·diag(g)·W)·a) / rms(x + W·a),
// and none of the three products on the right waits for another.

#include <array>

#include "base/phase_timer.hpp"
#include "model/transformer/block.hpp"

namespace hippocrypt::model {

/// Three oracles of one model that offer the composed matrices and may work at the same time.
using TripOracles = std::array<LinearOracle*, 3>;

/// Takes x (hidden, tokens) through all blocks. Errors: those of the oracles.
Result<Matrix> forward_in_two_trips(const BlockContextT<float>& context, const TripOracles& oracles,
                                    Matrix x);

/// Times both ways with zeros, and returns the most tokens for which two trips were faster, or 0.
/// Errors: those of the oracles.
Result<std::size_t> measure_two_trips(const ModelConfig& config, const TripOracles& oracles,
                                      const PhaseTimer::Clock& clock);

}  // namespace hippocrypt::model
