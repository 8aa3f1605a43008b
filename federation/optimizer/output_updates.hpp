#pragma once
// Turns the noisy sums of an output adapter's three phases into its tokens, its whitening and its
// rows. That is post-processing, which costs no privacy budget.

#include <span>

#include "federation/common/output_rounds.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Returns how many values a step of the phase releases. For the rows, those of a sentence selector
/// come last.
std::size_t released_values(OutputPhase phase, const model::LoraAdapter& adapter);

/// Adds `factor` times a noisy sum of counts or moments to the phase's table.
void add_to_table(OutputPhase phase, std::span<const float> sum, float factor,
                  model::LoraAdapter& adapter);

/// Moves the rows and any sentence selector by the optimizer's `change`, which is for whitened
/// states and was made with head.learning_rate = `peak_rate`.
void move_output_rows(std::span<const float> change, double peak_rate, model::LoraAdapter& adapter);

/// Selects tokens and refines the whitening, as far as that is due after a round, which counts from
/// 0. It makes up for rounds that were skipped. `values` are those of `layout`.
void finish_output_round(const OutputRounds& rounds, std::uint64_t round,
                         const model::OutputLayout& layout, std::span<float> values);

}  // namespace hippocrypt::federation
