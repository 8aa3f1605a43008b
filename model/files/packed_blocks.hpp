#pragma once
// The last layers and the output head of a large decoder in packed form, which its hospital's part
// has in place of home_blocks.bin.
//
// home_blocks.packed has "HPPB", a version and the number of layers in 32 bits each, the float
// PackedWeights::coarse_error, the hash of the model's weights, a checksum, and then those bytes of
// the packed model (model/linear/packed_model.hpp).

#include <filesystem>

#include "model/linear/packed_model.hpp"

namespace hippocrypt::model {

/// Writes the last `count` layers of a whole packed model. Errors: io.
Status save_packed_blocks(const std::filesystem::path& part, const ModelConfig& config,
                          const PackedWeights& whole, std::size_t count);
void remove_packed_blocks(const std::filesystem::path& part);

/// Returns how many layers the part has in this form.
std::size_t count_packed_blocks(const std::filesystem::path& part);

/// Maps all of them, as view_last_layers() returns them. `weights` is HospitalPart::weights.
/// Errors: io, malformed, unsupported (another version).
Result<PackedModel> load_packed_blocks(const std::filesystem::path& part, const ModelConfig& config,
                                       const Hash256& weights);

}  // namespace hippocrypt::model
