#pragma once
// Holds what encoding with WordPiece or Unigram looks up.

#include "hippocrypt/result.hpp"
#include "model/tokenizer/added_tokens.hpp"
#include "model/tokenizer/pieces/piece_trie.hpp"

namespace hippocrypt::model {

/// The tokens of XLM-R have 2.5 MB in all.
inline constexpr std::size_t max_vocabulary_bytes = std::size_t{8} << 20;

struct PieceVocabulary {
  /// The ids in `parts` must have been checked. Errors: malformed (no unknown token, a token that
  /// is not UTF-8, scores), limit_exceeded (max_token_bytes, max_vocabulary_bytes).
  static Result<PieceVocabulary> create(const TokenizerParts& parts);

  PieceTrie trie;  ///< without special tokens, so that no text gives them
  TokenId unknown = 0;
  AddedTokens normalized_added;
  PieceTrie::Node continuation = PieceTrie::none;  ///< WordPiece: the node after "##"
  std::vector<double> scores;                      ///< Unigram: by id
  double unknown_score = 0;                        ///< Unigram: of a character without a token
};

/// Returns the text of a WordPiece or Unigram token, with a space before it if it begins a word.
std::string piece_text(const TokenizerParts& parts, std::string_view token);

}  // namespace hippocrypt::model
