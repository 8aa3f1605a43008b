#pragma once
// Cuts a document into words, and these into the overlapping windows that an encoder reads.

#include <span>
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

struct Word {
  notes::TextPlace place;  ///< without outer white space; empty for a word of white space alone
  std::size_t token = 0, token_end = 0;

  bool is_blank() const { return place.begin == place.end; }
};

struct WordWindows {
  TokenIds tokens;  ///< of the whole document, without the tokenizer's prefix and suffix
  std::vector<Word> words;
  /// Each is a range of words, of which at least one is not blank.
  std::vector<std::pair<std::size_t, std::size_t>> windows;

  std::span<const Word> words_of(std::size_t window) const {
    const auto [begin, end] = windows[window];
    return std::span{words}.subspan(begin, end - begin);
  }
  std::span<const std::uint32_t> tokens_of(std::size_t window) const {
    const auto own = words_of(window);
    return std::span{tokens}.subspan(own.front().token, own.back().token_end - own.front().token);
  }
  /// Returns tokens_of() between the tokenizer's prefix and suffix.
  TokenIds framed_tokens(const model::Tokenizer& tokenizer, std::size_t window) const;
  /// Returns words_of() up to the middle of those that the window shares with each neighbour.
  std::span<const Word> own_words_of(std::size_t window) const;
  /// Returns the words that are not blank.
  std::vector<Word> visible_words() const;
};

/// Returns windows of whole words with at most `limit` tokens. Neighbours share up to a quarter of
/// that, if they overlap. A word of more tokens counts as several. Errors: the tokenizer's.
Result<WordWindows> cut_word_windows(const model::Tokenizer& tokenizer, std::string_view document,
                                     std::size_t limit, bool overlaps = true);

}  // namespace hippocrypt::task
