#pragma once
// Writes an adapter or a checkpoint for other software: in its formats, or merged into the model.

#include <cstddef>
#include <string>
#include <vector>

#include "hippocrypt/model.hpp"
#include "model/files/gguf/ggml_type.hpp"
#include "model/files/safetensors.hpp"

namespace hippocrypt::app {

struct ExportTargets {
  std::string gguf, peft;    ///< one of them may be empty
  std::string architecture;  ///< of the GGUF file; empty: the model's family
};

struct ExportedAdapter {
  std::vector<std::string> paths;
  std::string architecture;
  std::size_t rank = 0;
  double alpha = 0;
  std::size_t tensors = 0;
  std::size_t head_layer = 0;     ///< 0 for a decoder
  std::size_t output_tokens = 0;  ///< 0 without an output adapter
};

/// `dtype` is that of the GGUF file. Errors: invalid_config (no target), those of with_base_model,
/// open_config, open_adapter, expect_lora_adapter, statement_of_adapter and of writing.
Result<ExportedAdapter> export_adapter(const ModelOptions& source, const ExportTargets& to,
                                       model::TensorDtype dtype);

struct MergeTarget {
  std::filesystem::path path;
  model::TensorDtype dtype = model::TensorDtype::f32;  ///< of a folder's safetensors
  model::GgmlType gguf_type = model::GgmlType::f16;
  /// It is asked between layers, so that no partial file stays.
  std::function<bool()> is_stopped = {};

  bool is_gguf_file() const;
};

struct MergedModel {
  std::size_t rank = 0, blocks = 0, matrices_per_block = 0;
  std::vector<std::string> text_files;
  std::size_t head_layer = 0;     ///< 0 for a decoder
  std::string gguf = {};          ///< the path of that file, if one was written
  std::size_t output_tokens = 0;  ///< 0 without an output adapter
};

/// Errors: those of with_base_model, write_merged_gguf, open_model, open_adapter, fold_adapter,
/// statement_of_adapter and write_model.
Result<MergedModel> merge_adapter(const ModelOptions& source, const MergeTarget& to);

}  // namespace hippocrypt::app
