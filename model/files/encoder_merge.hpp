#pragma once
// Merges an adapter and its head into an encoder, for transformers' own classes.

#include "model/files/hf_model.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::model {

/// Writes the weights, config.json and head.json of the encoder in `base`, without the layers above
/// the adapter's head. Errors: those of EncoderTensors and write_shards; unsupported (the data
/// type).
Status save_merged_encoder(const std::filesystem::path& base, const LoraAdapter& adapter,
                           const std::filesystem::path& out, const SaveModelOptions& options);

}  // namespace hippocrypt::model
