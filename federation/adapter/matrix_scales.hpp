#pragma once
// model.matrix_scales: the frozen matrices whose weights are much smaller or larger than the rest.
//
// Such a matrix's factor A is scaled as its weights are. That scales both the gradient of B, before
// it is clipped, and the effect of a step of B, so the matrix trains like one of the usual size.

#include <map>
#include <string>
#include <vector>

#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::federation {

/// Maps a layer, counted from 0, and a target's name to the scale. Other matrices have the scale 1.
using MatrixScales = std::map<std::pair<std::size_t, std::string>, double>;

inline constexpr double largest_matrix_scale = 1 << 16;

/// Reads entries such as "0.v_proj=0.25". Errors: invalid_config.
Result<MatrixScales> parse_matrix_scales(const std::vector<std::string>& entries);
std::vector<std::string> matrix_scale_entries(const MatrixScales& scales);

/// Multiplies A and divides B by each scale, which leaves their product as it is. Errors: those of
/// parse_matrix_scales.
Status scale_factors(const std::vector<std::string>& entries, model::LoraAdapter& adapter);

}  // namespace hippocrypt::federation
