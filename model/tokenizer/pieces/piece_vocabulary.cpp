#include "model/tokenizer/pieces/piece_vocabulary.hpp"

#include <charconv>
#include <cmath>

#include "base/utf8.hpp"
#include "model/tokenizer/piece_spelling.hpp"
#include "model/tokenizer/pieces/normalizer.hpp"

namespace hippocrypt::model {
namespace {

Error damaged_vocabulary(const std::string& what) {
  return Error{Errc::malformed, "tokenizer: " + what + "; download the model's files again"};
}

/// Rounds twice, as Hugging Face's tokenizers does when it reads a score: first the digits, then
/// their quotient by a power of ten. The last bit decides between "0" "00" and "00" "0".
double score_as_read(double score) {
  if (std::abs(score) < 1e-3 || std::abs(score) > 1e3) return score;
  std::array<char, 32> text{};
  const char* const end = std::to_chars(text.data(), text.data() + text.size(), std::abs(score),
                                        std::chars_format::fixed)
                              .ptr;
  std::uint64_t digits = 0;
  double divisor = 1, step = 1;
  for (const char* c = text.data(); c != end; ++c) {
    if (*c == '.') {
      step = 10;
      continue;
    }
    digits = digits * 10 + static_cast<std::uint64_t>(*c - '0');
    divisor *= step;
  }
  return std::copysign(static_cast<double>(digits) / divisor, score);
}

/// Returns the tokens that words are cut into.
Result<std::vector<TokenId>> piece_ids(const TokenizerParts& parts) {
  std::vector<TokenId> ids;
  std::size_t bytes = 0;
  for (TokenId id = 0; id < parts.tokens.size(); ++id) {
    const std::string& token = parts.tokens[id];
    bytes += token.size();
    if (token.size() > max_token_bytes || bytes > max_vocabulary_bytes) {
      return Error{Errc::limit_exceeded, "tokenizer: the tokens are too long; the limits are " +
                                             std::to_string(max_token_bytes) + " bytes each and " +
                                             std::to_string(max_vocabulary_bytes) + " in all"};
    }
    if (valid_utf8_prefix(token) != token.size()) {
      return damaged_vocabulary("the token " + std::to_string(id) + " is not UTF-8");
    }
    if (!token.empty() && id < parts.pieces.listed_tokens) ids.push_back(id);
  }
  return ids;
}

Result<AddedTokens> normalized_added_tokens(const TokenizerParts& parts) {
  std::vector<TokenizerParts::Special> tokens;
  SpelledText spelled;
  for (const TokenizerParts::Special& token : parts.added) {
    if (!token.normalized) continue;
    HIPPOCRYPT_TRY(const auto text, normalize_text(parts.pieces.normalizer, token.content, 0));
    if (text.empty()) continue;
    spelled.assign(text);
    tokens.push_back({token.id, spelled.bytes, token.strips_left, token.strips_right});
  }
  return AddedTokens{tokens};
}

}  // namespace

Result<PieceVocabulary> PieceVocabulary::create(const TokenizerParts& parts) {
  if (!parts.unknown) return damaged_vocabulary("there is no token for unknown text");
  PieceVocabulary out;
  out.unknown = *parts.unknown;
  // A damaged normaliser shows here, and not at the first note.
  HIPPOCRYPT_TRY_VOID(normalize_text(parts.pieces.normalizer, "", 0));
  HIPPOCRYPT_TRY(auto ids, piece_ids(parts));
  HIPPOCRYPT_TRY(out.normalized_added, normalized_added_tokens(parts));
  out.trie = PieceTrie{parts.tokens, std::move(ids)};
  out.continuation =
      out.trie.walk(PieceTrie::root, parts.pieces.continuation, [](std::size_t, TokenId) {});
  if (parts.kind == TokenizerKind::wordpiece) return out;
  out.scores = parts.pieces.log_probabilities;
  if (out.scores.empty() || out.scores.size() != parts.pieces.listed_tokens) {
    return damaged_vocabulary("not every Unigram token has a score");
  }
  for (double& score : out.scores) {
    if (!std::isfinite(score)) return damaged_vocabulary("a score is not a finite number");
    score = score_as_read(score);
  }
  constexpr double unknown_penalty = 10;  // SentencePiece's
  out.unknown_score = std::ranges::min(out.scores) - unknown_penalty;
  return out;
}

std::string piece_text(const TokenizerParts& parts, std::string_view token) {
  if (parts.kind == TokenizerKind::unigram || token.empty()) return unspell_spaces(token);
  const std::string& mark = parts.pieces.continuation;
  if (token.starts_with(mark)) return std::string{token.substr(mark.size())};
  return std::string{" "}.append(token);
}

}  // namespace hippocrypt::model
