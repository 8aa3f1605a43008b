#pragma once
// Cuts a document into words, and these into the windows that an encoder reads.

#include <span>
#include "task/config/head_outputs.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

struct Word {
  notes::TextPlace place;  ///< without outer white space; empty for a word of white space alone
  std::size_t token = 0, token_end = 0;

  bool is_blank() const { return place.begin == place.end; }
};

struct WordRange {
  std::size_t begin = 0, end = 0;
};

WordRange touched_words(std::span<const Word> words, notes::TextPlace place);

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
  /// Returns the words that are not blank.
  std::vector<Word> visible_words() const;
  /// Says of each visible word whether it is the first of its window. Windows must not overlap.
  std::vector<bool> window_openings() const;
};

enum class WindowCut : std::uint8_t {
  overlapping,  ///< neighbours share up to a quarter of the limit
  full,         ///< each window takes as many further words as fit
  sentences,    ///< windows end with paragraphs, lines or sentences, so they read like short notes
  /// What is too long is halved at its clearest break, and a number and its unit are two words.
  /// python/adapter/mentions.py cuts alike.
  halves
};

/// Returns how documents are cut for the heads that we train.
inline WindowCut trained_window_cut(HeadLayout layout) {
  if (layout.scores_mentions()) return WindowCut::halves;
  return layout.has_tags() ? WindowCut::sentences : WindowCut::full;
}

/// Returns windows of whole words with at most `limit` tokens. A word of more tokens counts as
/// several. Errors: the tokenizer's.
Result<WordWindows> cut_word_windows(const model::Tokenizer& tokenizer, std::string_view document,
                                     std::size_t limit, WindowCut how = WindowCut::overlapping);

}  // namespace hippocrypt::task
