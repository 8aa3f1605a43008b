#pragma once
// The last blocks of a model in int8, which a hospital's part may carry to multiply them at home.
//
// home_blocks.bin has "HPHB", a version of 32 bits, and then the blocks from the last one down.
// Each has the row scales and values of its four matrices, and a SHA-256 that ties it to the model.

#include <filesystem>

#include "hippocrypt/result.hpp"
#include "model/core/frozen_weights.hpp"
#include "model/linear/plain_oracle.hpp"

namespace hippocrypt::model {

/// Bytes of one block in int8.
std::uint64_t int8_block_bytes(const ModelConfig& config);

/// `weights` is HospitalPart::weights. A count of 0 removes the file. Errors: io, not_finite.
Status save_home_blocks(const std::filesystem::path& part, const ModelConfig& config,
                        const FrozenWeights& frozen, const Hash256& weights, std::size_t count);

/// Takes the last `count` blocks of a whole model. Errors: limit_exceeded (memory), the reader's.
Result<std::shared_ptr<const Int8Weights>> read_home_blocks(const ModelConfig& config,
                                                            const FrozenWeights& frozen,
                                                            std::size_t count);

/// Returns how many blocks the part has, in this form or that of packed_blocks.hpp.
std::size_t count_home_blocks(const std::filesystem::path& part, const ModelConfig& config);

/// Reads the last `count` blocks and leaves the others empty. Errors: not_found (the part has
/// fewer), malformed, unsupported (another version), limit_exceeded (memory).
Result<std::shared_ptr<const Int8Weights>> load_home_blocks(const std::filesystem::path& part,
                                                            const ModelConfig& config,
                                                            const Hash256& weights,
                                                            std::size_t count);

}  // namespace hippocrypt::model
