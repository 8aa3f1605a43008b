#pragma once
// The public whitening of a head, without which the steps in a journal cannot be applied. The copy
// among the features is sealed under a key that only the notes give, so this one is in the clear.

#include <filesystem>
#include <span>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Writes the matrix and its SHA-256 into a run's folder of checkpoints. Errors: io.
Status keep_whitening(const std::filesystem::path& checkpoints, std::span<const float> matrix);

/// Returns no values if the file is missing or damaged.
std::vector<float> kept_whitening(const std::filesystem::path& checkpoints);

}  // namespace hippocrypt::federation
