#pragma once
// From a gradient engine's answers to the clipped sum of a batch.

#include <span>

#include "hippocrypt/gradient_engine.hpp"
#include "model/lora/lora_adapter.hpp"
#include "privacy/dp_sgd/clipping.hpp"

namespace hippocrypt::federation {

/// Returns the weight of a patient's clipped gradient. Without such a function, it is 1.
using PatientWeight = std::function<double(std::size_t patient, double loss)>;
/// Returns a patient's gradient for the sentence selector, which no engine computes.
using SelectorGradient = std::function<std::vector<float>(std::size_t patient)>;

/// Adds each patient's clipped gradient to `lot`, and returns their losses. After an error, `lot`
/// must be discarded. Errors: the engine's; mismatch (a wrong length or number of gradients).
Result<std::vector<double>> add_engine_gradients(
    GradientEngine& engine, const model::LoraAdapter& adapter, model::Trainable trained,
    std::span<const PatientTokens> patients, privacy::LotAccumulator& lot, std::size_t threads,
    const PatientWeight& weight = {}, const SelectorGradient& selector = {});

}  // namespace hippocrypt::federation
