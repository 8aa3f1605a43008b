#pragma once
// The memory of a run in one process, from shapes: what is held once, what every hospital holds,
// and what the pass of a training step needs on top. The allocator keeps what was freed
// (base/allocation.hpp), so every hospital's working memory counts at its largest.

#include <cstddef>
#include <cstdint>

#include "federation/common/federation_config.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::federation {

struct MemoryForecast {
  std::uint64_t program = 0;   ///< code, libraries and small things
  std::uint64_t model = 0;     ///< the opened weights, while everybody gets ready
  std::uint64_t server = 0;    ///< of the blind server, apart from the files that it maps
  std::uint64_t shared = 0;    ///< weights and masks that the hospitals of one process share
  std::uint64_t working = 0;   ///< activations, gradients and ciphertexts of one hospital
  std::uint64_t features = 0;  ///< that one hospital keeps in memory

  /// The most at a time with so many hospitals.
  std::uint64_t peak(std::size_t hospitals) const {
    return program + model + server + shared + hospitals * (working + features);
  }
  /// Of one hospital's process where the server is another.
  std::uint64_t hospital_process() const { return program + model + shared + working + features; }
};

/// Returns the size of the files that `model client-part` writes for this run.
std::uint64_t client_part_bytes(const EncryptionConfig& encryption,
                                const model::ModelConfig& shape);

/// No patient takes more than `unit_tokens` of a local step, and 0 leaves the steps out. A hospital
/// stores `feature_rows` for the steps that read rows.
MemoryForecast forecast_memory(const FederationConfig& config, const model::ModelConfig& whole,
                               std::size_t unit_tokens = SIZE_MAX, std::uint64_t feature_rows = 0);

}  // namespace hippocrypt::federation
