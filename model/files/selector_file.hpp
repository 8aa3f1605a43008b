#pragma once
// Stores a sentence selector in the metadata of adapter_model.safetensors. Other software ignores
// it there, and the hash of the weights covers it.

#include "model/files/safetensors.hpp"

namespace hippocrypt::model {

/// Returns no entry if there are no weights. Errors: not_finite.
Result<TensorMetadata> selector_metadata(std::span<const float> weights);

/// Returns no weights if the file has no selector. Errors: malformed.
Result<std::vector<float>> read_selector(const SafetensorsFile& file);

/// Returns whether the adapter in a folder adds quotes to its answers; false if it cannot be read.
bool has_active_selector(const std::filesystem::path& folder);

}  // namespace hippocrypt::model
