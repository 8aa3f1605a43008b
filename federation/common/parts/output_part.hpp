#pragma once
// The end of an output adapter's round, which needs nothing but its values.

#include <span>

#include "federation/common/output_rounds.hpp"
#include "model/lora/output_adapter.hpp"

namespace hippocrypt::federation {

/// Selects tokens and refines the whitening, as far as that is due after a round, which counts from
/// 0. It makes up for rounds that were skipped. `values` are those of `layout`.
void finish_output_round(const OutputRounds& rounds, std::uint64_t round,
                         const model::OutputLayout& layout, std::span<float> values);

}  // namespace hippocrypt::federation
