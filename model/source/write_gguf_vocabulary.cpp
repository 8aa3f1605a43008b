#include "model/source/write_gguf_vocabulary.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>

#include "model/files/gguf/own_metadata.hpp"
#include "model/tokenizer/gguf_splits.hpp"
#include "model/tokenizer/gguf_vocabulary.hpp"
#include "model/tokenizer/tokenizer_json.hpp"

namespace hippocrypt::model {
namespace {

std::vector<std::int32_t> gguf_token_types(const TokenizerParts& parts, std::size_t rows) {
  std::vector<std::int32_t> types(rows, static_cast<std::int32_t>(GgufTokenType::unused));
  const auto set = [&types](std::size_t id, GgufTokenType type) {
    if (id < types.size()) types[id] = static_cast<std::int32_t>(type);
  };
  for (std::size_t id = 0; id < parts.tokens.size(); ++id) set(id, GgufTokenType::normal);
  for (const TokenId id : parts.byte_fallback) set(id, GgufTokenType::byte);
  for (const TokenId id : parts.unused) set(id, GgufTokenType::unused);
  for (const auto& token : parts.added) set(token.id, GgufTokenType::user_defined);
  for (const auto& token : parts.specials) set(token.id, GgufTokenType::control);
  return types;
}

/// GGUF orders the merges of SentencePiece by the scores of their results.
std::vector<float> gguf_token_scores(const TokenizerParts& parts, std::size_t rows) {
  std::vector<float> scores = parts.scores;
  scores.resize(rows, -static_cast<float>(max_merges));
  if (!parts.scores.empty()) return scores;
  std::unordered_map<std::string, std::size_t> ranks;
  for (const auto& [left, right] : parts.merges)
    ranks.emplace(parts.tokens[left] + parts.tokens[right], ranks.size());
  for (std::size_t id = 0; id < std::min(rows, parts.tokens.size()); ++id) {
    const auto found = ranks.find(parts.tokens[id]);
    if (found != ranks.end()) scores[id] = -static_cast<float>(found->second);
  }
  return scores;
}

Status add_gguf_tokens(const Tokenizer& tokenizer, std::size_t rows, GgufHeader& header) {
  const TokenizerParts& parts = tokenizer.parts();
  std::vector<std::string> tokens = spellings_of(parts);
  if (parts.kind == TokenizerKind::byte_level) {
    HIPPOCRYPT_TRY(const std::string split, gguf_split_name(parts));
    std::vector<std::string> merges;
    for (const auto& [left, right] : tokenizer.merges_in_order())
      merges.push_back(tokens[left] + ' ' + tokens[right]);
    header.add_text("tokenizer.ggml.model", "gpt2");
    header.add_text("tokenizer.ggml.pre", split);
    header.add_list("tokenizer.ggml.merges", merges);
  } else {
    header.add_text("tokenizer.ggml.model", "llama");
    header.add_list("tokenizer.ggml.scores", gguf_token_scores(parts, rows));
  }
  while (tokens.size() < rows) tokens.push_back("[PAD" + std::to_string(tokens.size()) + ']');
  tokens.resize(rows);
  header.add_list("tokenizer.ggml.tokens", tokens);
  header.add_list("tokenizer.ggml.token_type", gguf_token_types(parts, rows));
  return {};
}

}  // namespace

std::optional<GgufSpaces> gguf_spaces_of(const TokenizerParts& parts, bool spells_start) {
  if (parts.kind != TokenizerKind::sentencepiece) return std::nullopt;
  const bool is_spelled = spells_start && parts.dummy_prefix == DummyPrefix::start_without;
  GgufSpaces spaces{parts.dummy_prefix != DummyPrefix::none && !is_spelled};
  // llama.cpp refuses a file of that name that lacks one of these tokens.
  std::set<std::string_view> missing{"<unk>", "<s>", "</s>", "<|endoftext|>"};
  bool strips = false;
  for (const auto* tokens : {&parts.specials, &parts.added}) {
    for (const auto& token : *tokens) {
      missing.erase(token.content);
      strips |= token.strips_right;
    }
  }
  if (strips && missing.empty()) spaces.name = "Phi3";
  return spaces;
}

Status add_gguf_vocabulary(const ModelText& text, std::size_t rows,
                           std::span<const TokenId> beginning, GgufHeader& header,
                           bool spells_start) {
  if (!is_bpe(text.tokenizer.parts().kind) || beginning.size() > 1)
    return Error{Errc::unsupported,
                 "GGUF cannot describe this model's tokenizer; use the model as a folder"};
  HIPPOCRYPT_TRY_VOID(add_gguf_tokens(text.tokenizer, rows, header));
  if (const auto spaces = gguf_spaces_of(text.tokenizer.parts(), spells_start)) {
    header.add_flag("tokenizer.ggml.add_space_prefix", spaces->adds_prefix);
    if (!spaces->name.empty()) header.add_text("general.name", spaces->name);
    if (text.tokenizer.parts().dummy_prefix == DummyPrefix::start_without)
      header.add_flag(gguf_start_prefix_key, true);
  }
  const auto add_id = [&](const std::string& name, std::optional<std::uint64_t> id) {
    if (id && *id < rows) header.add_count("tokenizer.ggml." + name + "_token_id", *id);
  };
  add_id("bos", beginning.empty() ? text.special.bos : beginning.front());
  add_id("eos", text.special.eos);
  add_id("unknown", text.tokenizer.parts().unknown);
  std::vector<std::uint64_t> other_ends = text.special.ends;
  std::erase(other_ends, text.special.eos);
  if (!other_ends.empty()) add_id("eot", other_ends.back());
  if (other_ends.size() > 1) add_id("eom", other_ends.front());
  header.add_flag("tokenizer.ggml.add_bos_token", !beginning.empty());
  if (!text.chat_template.empty()) header.add_text("tokenizer.chat_template", text.chat_template);
  return {};
}

}  // namespace hippocrypt::model
