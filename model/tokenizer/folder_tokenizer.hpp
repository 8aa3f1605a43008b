#pragma once
// The tokenizer and the chat template of a Hugging Face folder, which several of its files
// describe.

#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// Reads tokenizer.json, or without one SentencePiece's tokenizer.model and the added tokens of
/// tokenizer_config.json, or else the files of vocabulary_files.hpp. Whether BOS stands before a
/// text (parts().prefix) is as the tokenizer's own file says, unless tokenizer_config.json says
/// otherwise (add_bos_token). Errors: not_found (none of them), those of parse_tokenizer_json,
/// parse_sentencepiece_file and JsonObject::read.
Result<Tokenizer> read_folder_tokenizer(const std::filesystem::path& folder);

inline constexpr const char* chat_template_file = "chat_template.jinja";
/// A merged model keeps its base's template in this file, since its own is the prompt of its task.
inline constexpr const char* base_chat_template_file = "base_chat_template.jinja";

/// The Jinja text in the second of these files, or in the first, or else in its
/// tokenizer_config.json (of several the one named "default"); empty where there is none. Errors:
/// io, malformed, limit_exceeded (a template of more than 1 MiB, or a config of more than 2 MiB).
Result<std::string> read_chat_template(const std::filesystem::path& folder);

}  // namespace hippocrypt::model
