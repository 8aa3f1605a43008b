#include "model/tokenizer/tokenizer_gguf.hpp"

#include <utility>

#include "base/utf8.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/tokenizer/byte_alphabet.hpp"
#include "model/tokenizer/chat.hpp"
#include "model/tokenizer/gguf_splits.hpp"
#include "model/tokenizer/piece_spelling.hpp"
#include "model/tokenizer/token_index.hpp"
#include "model/tokenizer/tokenizer_components.hpp"

namespace hippocrypt::model {
namespace {

Error malformed_gguf(const std::string& what) { return Error{Errc::malformed, what}; }

Status set_kind(const GgufVocabulary& vocabulary, TokenizerParts& parts) {
  if (vocabulary.model == "gpt2") return set_gguf_split(vocabulary.pre, parts);
  if (vocabulary.model != "llama") {
    return unsupported_tokenizer("tokenizer.ggml.model", "the tokenizer " + vocabulary.model);
  }
  parts.kind = TokenizerKind::sentencepiece;
  parts.dummy_prefix =
      vocabulary.add_space_prefix.value_or(true) ? DummyPrefix::every_stretch : DummyPrefix::none;
  if (vocabulary.prefixes_only_start) parts.dummy_prefix = DummyPrefix::start_without;
  return {};
}

Status check_lengths(const GgufVocabulary& vocabulary) {
  const std::size_t count = vocabulary.tokens.size();
  if (count > max_vocab_size || vocabulary.merges.size() > max_merges) {
    return Error{Errc::limit_exceeded,
                 std::to_string(count) + " tokens and " + std::to_string(vocabulary.merges.size()) +
                     " merges; the limits are " + std::to_string(max_vocab_size) + " and " +
                     std::to_string(max_merges)};
  }
  for (const std::size_t size : {vocabulary.types.size(), vocabulary.scores.size()}) {
    if (size == 0 || size == count) continue;
    return malformed_gguf("there are types or scores for " + std::to_string(size) +
                          " tokens, but " + std::to_string(count) + " tokens");
  }
  return {};
}

Result<std::vector<TokenPair>> read_merges(const GgufVocabulary& vocabulary) {
  TokenIndex index{vocabulary.tokens.size()};
  for (TokenId id = 0; id < vocabulary.tokens.size(); ++id) index.add(vocabulary.tokens, id);
  std::vector<TokenPair> merges;
  merges.reserve(vocabulary.merges.size());
  for (const std::string_view merge : vocabulary.merges) {
    const std::size_t space = merge.find(' ');
    const auto left = index.find(vocabulary.tokens, merge.substr(0, space));
    const auto right =
        space == merge.npos ? std::nullopt : index.find(vocabulary.tokens, merge.substr(space + 1));
    if (!left || !right) {
      return malformed_gguf("merge " + std::to_string(merges.size()) + " is not two tokens");
    }
    merges.emplace_back(*left, *right);
  }
  return merges;
}

/// Makes bytes of a normal token's spelling.
Status unspell(std::string& token, TokenizerKind kind, std::size_t id) {
  if (kind == TokenizerKind::sentencepiece) {
    token = unspell_spaces(token);
    return {};
  }
  auto bytes = unspell_bytes(token);
  if (!bytes) {
    return malformed_gguf("the token " + std::to_string(id) +
                          " is not spelled in GPT-2's byte alphabet");
  }
  token = std::move(*bytes);
  return {};
}

Status set_token(TokenId id, std::string& token, GgufTokenType type, TokenizerParts& parts) {
  switch (type) {
    case GgufTokenType::normal:
      return unspell(token, parts.kind, id);
    case GgufTokenType::unknown:
    case GgufTokenType::control:
      parts.specials.push_back({id, std::exchange(token, {})});
      return {};
    case GgufTokenType::user_defined:
      if (parts.kind == TokenizerKind::sentencepiece) {
        const bool is_left_to_merges = is_spaces(token);
        token = unspell_spaces(token);
        if (is_left_to_merges) return {};
      }
      parts.added.push_back({id, token});
      return {};
    case GgufTokenType::unused:
      token.clear();
      parts.unused.push_back(id);
      return {};
    case GgufTokenType::byte: {
      const auto byte = byte_of_piece(token);
      if (!byte || parts.byte_fallback.empty()) break;
      parts.byte_fallback[*byte] = id;
      token.assign(1, static_cast<char>(*byte));
      return {};
    }
  }
  return malformed_gguf("the token " + std::to_string(id) + " has the type " +
                        std::to_string(static_cast<std::int32_t>(type)) + ", which it cannot have");
}

Status set_tokens(GgufVocabulary& vocabulary, TokenizerParts& parts) {
  if (parts.kind == TokenizerKind::sentencepiece) parts.byte_fallback.assign(256, UINT32_MAX);
  std::size_t special_count = 0;
  for (TokenId id = 0; id < vocabulary.tokens.size(); ++id) {
    auto type =
        vocabulary.types.empty() ? GgufTokenType::normal : GgufTokenType{vocabulary.types[id]};
    const bool is_text = type == GgufTokenType::normal || type == GgufTokenType::user_defined;
    if (is_text && is_turn_marker(vocabulary.tokens[id])) type = GgufTokenType::control;
    const bool is_whole = type != GgufTokenType::normal && type != GgufTokenType::byte;
    if (is_whole && ++special_count > max_special_tokens && type != GgufTokenType::unused) {
      return Error{Errc::limit_exceeded,
                   "more than " + std::to_string(max_special_tokens) + " special tokens"};
    }
    HIPPOCRYPT_TRY_VOID(set_token(id, vocabulary.tokens[id], type, parts));
  }
  parts.tokens = std::move(vocabulary.tokens);
  return {};
}

/// BOS and EOS round a text.
Status set_template(const GgufVocabulary& vocabulary, TokenizerParts& parts) {
  const bool is_llama3 = parts.kind == TokenizerKind::byte_level && parts.ignore_merges;
  const bool is_sentencepiece = parts.kind == TokenizerKind::sentencepiece;
  if (is_sentencepiece && !parts.bos) parts.bos = TokenId{1};
  if (is_sentencepiece && !parts.eos) parts.eos = TokenId{2};
  if (vocabulary.add_bos.value_or(is_llama3 || is_sentencepiece)) {
    if (!parts.bos)
      return malformed_gguf("BOS must be added, but the vocabulary has no such token");
    parts.prefix.push_back(*parts.bos);
  }
  if (vocabulary.add_eos.value_or(false)) {
    if (!parts.eos)
      return malformed_gguf("EOS must be added, but the vocabulary has no such token");
    parts.suffix.push_back(*parts.eos);
  }
  return {};
}

}  // namespace

Result<TokenizerParts> tokenizer_parts_from_gguf(GgufVocabulary vocabulary) {
  TokenizerParts parts;
  HIPPOCRYPT_TRY_VOID(set_kind(vocabulary, parts));
  HIPPOCRYPT_TRY_VOID(check_lengths(vocabulary));
  if (parts.kind == TokenizerKind::byte_level) {
    HIPPOCRYPT_TRY(parts.merges, read_merges(vocabulary));
  } else if (vocabulary.scores.empty()) {
    return malformed_gguf("a SentencePiece vocabulary without scores");
  } else {
    parts.scores = std::move(vocabulary.scores);
  }
  vocabulary.merges = {};
  HIPPOCRYPT_TRY_VOID(set_tokens(vocabulary, parts));
  if (vocabulary.is_phi3 && parts.kind == TokenizerKind::sentencepiece) {
    for (auto* tokens : {&parts.specials, &parts.added}) {
      for (auto& token : *tokens) token.strips_right = phi3_strips_after(token.content);
    }
  }
  parts.bos = vocabulary.bos;
  parts.eos = vocabulary.eos;
  parts.unknown = vocabulary.unknown;
  parts.padding = vocabulary.padding;
  HIPPOCRYPT_TRY_VOID(set_template(vocabulary, parts));
  parts.chat_template = std::move(vocabulary.chat_template);
  return parts;
}

Result<Tokenizer> tokenizer_from_gguf(GgufVocabulary vocabulary, const std::string& source) {
  HIPPOCRYPT_TRY(auto parts, with_source(source, tokenizer_parts_from_gguf(std::move(vocabulary))));
  return with_source(source, Tokenizer::create(std::move(parts)));
}

}  // namespace hippocrypt::model
