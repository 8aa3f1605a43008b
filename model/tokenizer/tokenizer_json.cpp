#include "model/tokenizer/tokenizer_json.hpp"

#include <set>

#include "base/file.hpp"
#include "base/utf8.hpp"
#include "model/files/json.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/tokenizer/byte_alphabet.hpp"
#include "model/tokenizer/piece_spelling.hpp"
#include "model/tokenizer/tokenizer_components.hpp"
#include "model/tokenizer/tokenizer_document.hpp"

namespace hippocrypt::model {
namespace {

/// Sorts added_tokens into special ones and others.
Status read_added_tokens(const JsonObject& root, TokenizerParts& parts) {
  const Json* list = root.find("added_tokens");
  if (list == nullptr) return {};
  if (!list->is_array()) return root.wrong("added_tokens", "a list");
  for (const Json& item : *list) {
    HIPPOCRYPT_TRY(const JsonObject token,
                   JsonObject::of(item, root.source() + ": an item of added_tokens"));
    HIPPOCRYPT_TRY(const std::uint64_t id, token.unsigned_value("id"));
    HIPPOCRYPT_TRY_VOID(add_token_entry(token, id, parts));
  }
  return {};
}

/// Finds the token that WordPiece or Unigram gives to unknown text.
Result<TokenId> unknown_token_of(const JsonObject& model, const TokenizerDocument& document,
                                 TokenizerKind kind) {
  if (kind == TokenizerKind::unigram) {
    HIPPOCRYPT_TRY(const std::uint64_t id, model.unsigned_value("unk_id"));
    if (id < document.scores.size()) return static_cast<TokenId>(id);
    return model.wrong("unk_id", "the id of a token with a score");
  }
  HIPPOCRYPT_TRY(const std::string name, model.text_or("unk_token", "[UNK]"));
  if (const auto id = document.find(name)) return *id;
  return model.wrong("unk_token", "in the vocabulary, but " + shown(name) + " is not");
}

/// Everything but the vocabulary and the merges.
Status read_settings(const TokenizerDocument& document, const std::string& source,
                     TokenizerParts& parts) {
  HIPPOCRYPT_TRY(const JsonObject root, JsonObject::of(document.rest, source));
  HIPPOCRYPT_TRY_VOID(read_components(root, parts));
  HIPPOCRYPT_TRY_VOID(read_added_tokens(root, parts));
  HIPPOCRYPT_TRY(const JsonObject model, root.object("model"));
  if (!is_bpe(parts.kind)) {
    HIPPOCRYPT_TRY(parts.unknown, unknown_token_of(model, document, parts.kind));
    return {};
  }
  if (document.has_empty_token) {
    return Error{Errc::malformed, source + ": model: vocab: a token without text"};
  }
  HIPPOCRYPT_TRY_VOID(model.object("vocab"));
  HIPPOCRYPT_TRY(const Json* merges, model.require("merges"));
  if (!merges->is_array()) return model.wrong("merges", "a list");
  return {};
}

/// Takes an added token's own entry, if it has one, out of the vocabulary.
Status set_apart(TokenizerDocument& document, const TokenizerParts::Special& token,
                 const std::string& source) {
  const auto listed = document.find(token.content);
  if (listed && *listed != token.id) {
    return Error{Errc::malformed, source + ": " + token.content + " has two ids"};
  }
  if (token.id >= document.spellings.size()) document.spellings.resize(token.id + std::size_t{1});
  if (!listed && !document.spellings[token.id].empty()) {
    return Error{Errc::malformed,
                 source + ": the id of the added token " + token.content + " appears twice"};
  }
  return {};
}

/// Places WordPiece and Unigram tokens, which keep their spelling. Published vocabularies have
/// gaps and repeat tokens, and some do not list the tokens round a text as special.
Status place_pieces(std::vector<std::string> spellings, TokenizerParts& parts,
                    const std::string& source) {
  parts.pieces.listed_tokens = spellings.size();
  parts.tokens = std::move(spellings);
  std::set<std::string> special_names;
  for (const auto* tokens : {&parts.specials, &parts.added}) {
    for (const auto& token : *tokens) {
      parts.tokens.resize(std::max(parts.tokens.size(), token.id + std::size_t{1}));
      std::string& listed = parts.tokens[token.id];
      if (!listed.empty() && listed != token.content) {
        return Error{Errc::malformed, source + ": the id of the added token " +
                                          shown(token.content) + " appears twice"};
      }
      listed = token.content;
    }
  }
  for (const auto& token : parts.specials) special_names.insert(token.content);
  for (const auto* ids : {&parts.prefix, &parts.suffix}) {
    for (const TokenId id : *ids) {
      if (id >= parts.tokens.size() || !special_names.insert(parts.tokens[id]).second) continue;
      parts.specials.push_back({id, parts.tokens[id]});
    }
  }
  std::erase_if(parts.added,
                [&](const auto& token) { return special_names.contains(token.content); });
  for (std::string& token : parts.tokens) {
    if (special_names.contains(token)) token.clear();
  }
  return {};
}

/// Turns spellings into bytes. Whether every id has a token is for Tokenizer::create to find.
Status place_tokens(TokenizerDocument document, TokenizerParts& parts, const std::string& source) {
  if (!is_bpe(parts.kind)) return place_pieces(std::move(document.spellings), parts, source);
  for (const auto* tokens : {&parts.specials, &parts.added}) {
    for (const auto& token : *tokens) HIPPOCRYPT_TRY_VOID(set_apart(document, token, source));
  }
  if (parts.kind == TokenizerKind::sentencepiece) {
    std::erase_if(parts.added, [&document](const TokenizerParts::Special& token) {
      if (is_spaces(token.content)) document.spellings[token.id] = token.content;
      return is_spaces(token.content);
    });
  }
  for (const auto& token : parts.specials) document.spellings[token.id].clear();
  parts.tokens = std::move(document.spellings);
  std::vector<bool> is_added(parts.tokens.size(), false);
  for (const auto& token : parts.added) is_added[token.id] = true;
  if (parts.kind == TokenizerKind::sentencepiece) parts.byte_fallback.assign(256, UINT32_MAX);
  for (TokenId id = 0; id < parts.tokens.size(); ++id) {
    std::string& token = parts.tokens[id];
    if (is_added[id] || token.empty()) continue;
    if (parts.kind == TokenizerKind::sentencepiece) {
      const auto byte = byte_of_piece(token);
      if (byte) parts.byte_fallback[*byte] = id;
      token = byte ? std::string(1, static_cast<char>(*byte)) : unspell_spaces(token);
      continue;
    }
    auto bytes = unspell_bytes(token);
    if (!bytes) {
      const std::size_t size = valid_utf8_prefix(std::string_view{token}.substr(0, 64));
      return Error{Errc::malformed, source + ": the token '" + token.substr(0, size) +
                                        "' is not spelled in GPT-2's byte alphabet"};
    }
    token = std::move(*bytes);
  }
  for (const auto& token : parts.added) parts.tokens[token.id] = token.content;
  return {};
}

}  // namespace

Result<TokenizerParts> parse_tokenizer_json_parts(std::string_view text,
                                                  const std::string& source) {
  if (text.size() > max_tokenizer_json_bytes) {
    return Error{Errc::limit_exceeded, source + ": " + std::to_string(text.size()) +
                                           " bytes; the limit is " +
                                           std::to_string(max_tokenizer_json_bytes)};
  }
  HIPPOCRYPT_TRY(TokenizerDocument document, parse_tokenizer_document(text, source));
  TokenizerParts parts;
  HIPPOCRYPT_TRY_VOID(read_settings(document, source, parts));
  parts.merges = std::move(document.merges);
  parts.pieces.log_probabilities = std::move(document.scores);
  HIPPOCRYPT_TRY_VOID(place_tokens(std::move(document), parts, source));
  return parts;
}

Result<Tokenizer> parse_tokenizer_json(std::string_view text, const std::string& source) {
  HIPPOCRYPT_TRY(TokenizerParts parts, parse_tokenizer_json_parts(text, source));
  return with_source(source, Tokenizer::create(std::move(parts)));
}

Result<Tokenizer> read_tokenizer_json(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_tokenizer_json_bytes));
  return parse_tokenizer_json(text, path.string());
}

}  // namespace hippocrypt::model
