#pragma once
// Takes windows through the layers below a head, forwards only.

#include "federation/client/features/feature_store.hpp"

namespace hippocrypt::federation {

using FeatureWindows = std::vector<const TokenSequence*>;

void add_windows(FeatureWindows& windows, std::span<const TokenSequence> sequences);

/// Returns the raw rows (rows, hidden) of one window after another. A blind server sees `capacity`
/// tokens. Errors: those of the backend.
Result<Matrix> encode_windows(const FeatureSource& source, const FeatureWindows& windows,
                              std::size_t capacity);

/// Identifies what an adapter changes in the encoder. All untrained adapters have the same hash.
Hash256 lora_update_hash(const model::LoraAdapter& adapter);

/// Identifies everything besides the notes that decides the features. A store whose rows come in
/// several kinds numbers them.
Hash256 feature_origin(const FeatureSource& source, std::optional<std::uint64_t> row_kind = {});

/// Fits the whitening, once for all hospitals of a process that compute locally. Errors:
/// not_finite, those of the backend.
Result<std::shared_ptr<const Whitening>> whitening_for(const FeatureSource& source,
                                                       const Hash256& origin);

}  // namespace hippocrypt::federation
