#pragma once
// The texts that Hippocrypt adds to a GGUF file, so that a renamed copy still has its history.

#include "model/files/gguf/gguf_file.hpp"

namespace hippocrypt::model {

// These two hold what a folder has as JSON files.
inline constexpr const char* gguf_statement_key = "hippocrypt.privacy_statement";
inline constexpr const char* gguf_record_key = "hippocrypt.adapter_record";
/// Holds the base model's chat template, where the file's own is the prompt of a task.
inline constexpr const char* gguf_base_template_key = "hippocrypt.base_chat_template";
/// Says that SentencePiece puts a space only before the start of a text, which GGUF has no key for.
inline constexpr const char* gguf_start_prefix_key = "hippocrypt.space_prefix_only_at_start";

/// Returns an empty text unless `path` is a GGUF file with this key. A damaged file is reported
/// when its weights are opened.
inline std::string own_gguf_text(const std::filesystem::path& path, const char* key) {
  if (!is_gguf_file(path)) return {};
  const auto file = GgufFile::open(path);
  if (!file) return {};
  const auto text = file->metadata().text(key);
  return text ? *text : std::string{};
}

}  // namespace hippocrypt::model
