#pragma once
// The pass over public tokens from which an oracle takes its checked scale.

#include "model/transformer/transformer.hpp"

namespace hippocrypt::federation {

inline constexpr std::size_t calibration_tokens = 512;

/// `transformer` works over `oracle`. The tokens follow from a fixed seed, so no scale depends on
/// any note. Errors: those of LinearOracle::calibrate.
Status calibrate_scale(model::LinearOracle& oracle, const model::Transformer& transformer,
                       const model::ModelConfig& shape, const model::LoraAdapter& adapter);

}  // namespace hippocrypt::federation
