#pragma once
// Models whose architecture our transformer lacks, and their adapters. They are described by their
// files alone, so that an aggregator needs no PyTorch.

#include <filesystem>

#include "model/files/adapter_file.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {

/// Returns whether this config.json is that of an unquantised causal language model.
bool is_causal_model(const JsonObject& config);

/// Reads config.json and the headers of the weights. Errors: unsupported, those of the files.
Result<ModelConfig> load_foreign_config(const std::filesystem::path& folder);

/// Hashes config.json and the files of the weights. Errors: those of the files.
Result<Hash256> hash_model_files(const std::filesystem::path& folder);

/// Reads an adapter for any model. That of a foreign one must be plain LoRA of its layers. Errors:
/// those of read_adapter_folder.
Result<AdapterFolder> read_adapter_for(const ModelConfig& model,
                                       const std::filesystem::path& folder);

/// Reads the LoRA factors that the file has for the layout's matrices in the first `blocks` layers,
/// and makes those the adapter's targets. Errors: those of read_matrix.
Status read_listed_factors(SafetensorsFile& file, const ForeignLayout& layout, std::size_t blocks,
                           AdapterFolder& adapter);

}  // namespace hippocrypt::model
