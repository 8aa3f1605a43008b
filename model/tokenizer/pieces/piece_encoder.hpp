#pragma once
// Encodes one text with WordPiece or Unigram: it normalises, divides into words and cuts each word.

#include "model/tokenizer/pieces/piece_vocabulary.hpp"
#include "model/tokenizer/pieces/traced_text.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// Returns the number of the word that follows these tokens.
inline std::uint32_t next_word(std::span<const LocatedToken> tokens) {
  return tokens.empty() || tokens.back().word == LocatedToken::no_word ? 0 : tokens.back().word + 1;
}

class PieceEncoder {
 public:
  /// The arguments must outlive the encoder.
  PieceEncoder(const TokenizerParts& parts, const PieceVocabulary& vocabulary,
               std::vector<LocatedToken>& out)
      : parts_{parts}, vocabulary_{vocabulary}, out_{out} {}

  /// Appends the tokens of a stretch that begins at byte `offset`. Errors: those of normalize_text.
  Status append_stretch(std::string_view text, std::size_t offset);

 private:
  /// The best way to cut the start of a word ends with this token.
  struct Cut {
    double score = 0;
    std::uint32_t begin = 0;
    TokenId id = PieceTrie::none;
  };

  void divide_at_added_tokens(TracedView text);
  void divide_into_words(TracedView text);
  void append_with_metaspace(TracedView text);
  void append_word(TracedView word);
  void cut_longest_first(TracedView word);
  void find_best_cuts();
  void cut_most_probably(TracedView word);
  void append_piece(TracedView word, TokenId id, ByteRange bytes);

  const TokenizerParts& parts_;
  const PieceVocabulary& vocabulary_;
  std::vector<LocatedToken>& out_;
  std::uint32_t word_ = 0;  ///< the number of the word at hand
  SpelledText spelled_;     ///< its bytes
  std::vector<Cut> cuts_;   ///< by the byte at which they end
  TracedText spaced_;
};

}  // namespace hippocrypt::model
