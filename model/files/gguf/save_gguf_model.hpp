#pragma once
// Writes a decoder as a GGUF file, one layer at a time.

#include "model/core/block_weights.hpp"
#include "model/files/gguf/gguf_writer.hpp"

namespace hippocrypt::model {

/// Passes each layer to the sink, which empties it, and returns the rest of the model.
using LayerSource = std::function<Result<Model>(const BlockSink& sink)>;

/// Adds the model's shape and tensors to `header`, and writes the file atomically. `type` is that
/// of the matrices. Errors: unsupported (llama.cpp would compute another model); those of `source`
/// and append_gguf_tensor.
Status save_gguf_model(const ModelConfig& config, const LayerSource& source, GgufHeader header,
                       GgmlType type, const std::filesystem::path& path);

}  // namespace hippocrypt::model
