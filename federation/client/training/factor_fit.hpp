#pragma once
// Fits LoRA's factor A to public gradients, as app/settings/README.md describes.

#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Gives the adapter's A the leading right singular vectors of each matrix's gradients, whitened
/// and scaled so that a typical gradient of B has length 1. Each row of `sketches` has the flat
/// form of A, and holds Rᵀ·G for one example's gradients G, where R is random and the mean of R·Rᵀ
/// is the identity. Errors: not_finite (a gradient is zero or not finite).
Status fit_frozen_factor(Matrix sketches, model::LoraAdapter& adapter);

}  // namespace hippocrypt::federation
