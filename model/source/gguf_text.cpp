#include "model/source/gguf_text.hpp"

#include <algorithm>
#include <limits>
#include <string_view>

#include "base/text.hpp"
#include "model/files/gguf/own_metadata.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {
namespace {

Result<std::vector<std::string>> read_texts(const GgufMetadata& metadata, std::string_view key,
                                            std::size_t limit) {
  if (!metadata.has(key)) return std::vector<std::string>{};
  HIPPOCRYPT_TRY(const auto views, metadata.texts(key, limit));
  return std::vector<std::string>(views.begin(), views.end());
}

Result<std::vector<std::int32_t>> read_types(const GgufMetadata& metadata) {
  constexpr std::string_view key = "tokenizer.ggml.token_type";
  std::vector<std::int32_t> types;
  if (!metadata.has(key)) return types;
  HIPPOCRYPT_TRY(const auto values, metadata.integers(key, max_vocab_size));
  types.reserve(values.size());
  for (const std::int64_t value : values) {
    if (value < 0 || value > std::numeric_limits<std::int32_t>::max()) {
      return metadata.wrong(key, "a list of token types");
    }
    types.push_back(static_cast<std::int32_t>(value));
  }
  return types;
}

/// Nothing also for -1, by which converters mean that there is no such token, with or without sign.
Result<std::optional<std::uint32_t>> read_id(const GgufMetadata& metadata, std::string_view key) {
  constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  if (!metadata.has(key)) return std::optional<std::uint32_t>{};
  HIPPOCRYPT_TRY(const double number, metadata.number(key));
  if (number == -1 || number == none) return std::optional<std::uint32_t>{};
  HIPPOCRYPT_TRY(const std::uint64_t id, metadata.unsigned_value(key));
  if (id > none) return metadata.wrong(key, "a token id");
  return std::optional{static_cast<std::uint32_t>(id)};
}

Result<std::optional<bool>> read_flag(const GgufMetadata& metadata, std::string_view key) {
  if (!metadata.has(key)) return std::optional<bool>{};
  HIPPOCRYPT_TRY(const bool flag, metadata.flag_or(key, false));
  return std::optional{flag};
}

}  // namespace

Result<GgufVocabulary> read_gguf_vocabulary(const GgufFile& file) {
  const GgufMetadata& metadata = file.metadata();
  GgufVocabulary out;
  HIPPOCRYPT_TRY(out.model, metadata.text("tokenizer.ggml.model"));
  HIPPOCRYPT_TRY(out.pre, metadata.text_or("tokenizer.ggml.pre", ""));
  HIPPOCRYPT_TRY(const std::string architecture, metadata.text_or("general.architecture", ""));
  // Ollama leaves it unnamed, since its code for this architecture knows no other.
  if (architecture == "mistral3" && out.pre == "default") out.pre = "tekken";
  HIPPOCRYPT_TRY(std::string name, metadata.text_or("general.name", ""));
  name = lower(name);
  out.is_phi3 = name.find("phi-3") != name.npos || name.find("phi3") != name.npos;
  HIPPOCRYPT_TRY(out.prefixes_only_start, metadata.flag_or(gguf_start_prefix_key, false));
  HIPPOCRYPT_TRY(out.tokens, read_texts(metadata, "tokenizer.ggml.tokens", max_vocab_size));
  HIPPOCRYPT_TRY(out.types, read_types(metadata));
  if (metadata.has("tokenizer.ggml.scores")) {
    HIPPOCRYPT_TRY(out.scores, metadata.floats("tokenizer.ggml.scores", max_vocab_size));
  }
  HIPPOCRYPT_TRY(out.merges, read_texts(metadata, "tokenizer.ggml.merges", max_merges));
  HIPPOCRYPT_TRY(out.bos, read_id(metadata, "tokenizer.ggml.bos_token_id"));
  HIPPOCRYPT_TRY(out.eos, read_id(metadata, "tokenizer.ggml.eos_token_id"));
  HIPPOCRYPT_TRY(out.unknown, read_id(metadata, "tokenizer.ggml.unknown_token_id"));
  HIPPOCRYPT_TRY(out.padding, read_id(metadata, "tokenizer.ggml.padding_token_id"));
  HIPPOCRYPT_TRY(out.end_of_turn, read_id(metadata, "tokenizer.ggml.eot_token_id"));
  HIPPOCRYPT_TRY(out.end_of_message, read_id(metadata, "tokenizer.ggml.eom_token_id"));
  HIPPOCRYPT_TRY(out.add_bos, read_flag(metadata, "tokenizer.ggml.add_bos_token"));
  HIPPOCRYPT_TRY(out.add_eos, read_flag(metadata, "tokenizer.ggml.add_eos_token"));
  HIPPOCRYPT_TRY(out.add_space_prefix, read_flag(metadata, "tokenizer.ggml.add_space_prefix"));
  HIPPOCRYPT_TRY(out.chat_template, metadata.text_or("tokenizer.chat_template", ""));
  HIPPOCRYPT_TRY(out.chat_template, metadata.text_or(gguf_base_template_key, out.chat_template));
  return out;
}

SpecialTokenIds special_tokens_of(const GgufVocabulary& vocabulary) {
  SpecialTokenIds out{vocabulary.bos, vocabulary.eos};
  for (const auto& id : {vocabulary.eos, vocabulary.end_of_turn, vocabulary.end_of_message}) {
    const bool is_new = id && std::find(out.ends.begin(), out.ends.end(), *id) == out.ends.end();
    if (is_new) out.ends.push_back(*id);
  }
  return out;
}

}  // namespace hippocrypt::model
