// The synthetic notes that teach a head's assertions beside the patients' notes. They are public,
// so their gradient costs no privacy budget.
#pragma once

#include "federation/client/data/hospital_data.hpp"
#include "federation/common/parts/head_part.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

/// Returns the notes' windows, each of which is a unit. Errors: the tokenizer's.
Result<std::vector<TokenSequence>> synthetic_units(const FederationConfig& config,
                                                   const TextCodec& codec,
                                                   const model::ModelConfig& shape);

/// Returns as how many patients they count together in a step.
double synthetic_weight(const FederationConfig& config);

}  // namespace hippocrypt::federation
