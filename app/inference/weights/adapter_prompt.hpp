#pragma once
// Finds the trained prompt of a stored adapter.

#include <filesystem>
#include <optional>

#include "hippocrypt/model.hpp"
#include "model/source/open_model.hpp"
#include "task/config/exported_prompt.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::app {

inline task::TextCodec codec_of(const model::ModelText& text, const task::TaskConfig& task) {
  return {.tokenizer = text.tokenizer, .special = text.special, .chat = text.chat, .task = task};
}

/// Returns nothing unless the task writes answers. Errors: mismatch (the adapter's folder has
/// another prompt than the codec's model gives); those of trained_prompt.
Result<std::optional<task::ExportedPrompt>> prompt_of_adapter(const std::filesystem::path& adapter,
                                                              const task::TextCodec& codec);

/// Does the same with the adapter's task, and with its own base model unless another is named.
Result<std::optional<task::ExportedPrompt>> prompt_with_base(ModelOptions options);

/// Calls write_result_files with the run's prompt. If that cannot be made, the card names the
/// export that makes it or gives the cause. Errors: those of write_result_files.
Status write_result_files_with_prompt(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::app
