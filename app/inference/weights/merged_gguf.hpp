#pragma once
// Merges an adapter into a decoder, as one GGUF file for llama.cpp and Ollama.

#include "app/inference/weights/adapter_prompt.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "model/files/adapter_file.hpp"
#include "model/files/gguf/ggml_type.hpp"
#include "model/source/open_model.hpp"

namespace hippocrypt::app {

struct DecoderMerge {
  std::string base;  ///< names the model
  model::ModelText text;
  model::AdapterFolder adapter;
  task::TaskConfig task;
  federation::AdapterStatement history;
  WorkObserver observer;
  std::optional<task::ExportedPrompt> prompt = {};  ///< if the task writes answers

  task::TextCodec codec() const { return codec_of(text, task); }
  /// Returns the tokens that a reader of the GGUF file puts before every text.
  task::TokenIds gguf_beginning() const;
};

/// The file also holds the task and the privacy statement. With plain LoRA, only the embeddings and
/// one layer are in memory. Errors: invalid_config (`path` is the base model); those of
/// add_gguf_vocabulary, open_weights, fold_adapter and save_gguf_model; those of
/// check_written_prompt, which leave no file.
Status write_merged_gguf(const DecoderMerge& merge, model::GgmlType type,
                         const std::filesystem::path& path);

/// Writes the same file from a model that already holds the adapter.
Status write_folded_gguf(const DecoderMerge& merge, model::Model whole, model::GgmlType type,
                         const std::filesystem::path& path);

}  // namespace hippocrypt::app
