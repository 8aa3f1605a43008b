#pragma once
// Cuts a document into words, and these into the windows that an encoder reads.

#include <span>
#include <variant>

#include "task/config/head_outputs.hpp"
#include "task/notes/negation_cues.hpp"
#include "task/notes/structure.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

enum class WordRole : std::uint8_t {
  plain,
  begins_cell,  ///< No mention has both this word and the one before it.
  /// The word is repeated from a heading. It has a row and an empty place, and is in no mention.
  context
};

struct Word {
  notes::TextPlace place;  ///< without outer white space; empty for a word of white space alone
  std::size_t token = 0, token_end = 0;
  WordRole role = WordRole::plain;
  char last = 0;           ///< its last byte; only structured windows have it
  std::uint8_t marks = 0;  ///< contrast_mark and detail_mark

  bool is_blank() const { return place.begin == place.end && role != WordRole::context; }
};

/// Says where a word ends, besides where the tokenizer ends it.
enum class WordEnd : std::uint8_t { nowhere, at_punctuation, also_after_digits };

/// Joins the tokens of a text into words of at most `limit` tokens.
std::vector<Word> words_in(std::string_view text, std::span<const model::LocatedToken> tokens,
                           WordEnd ends, std::size_t limit);

/// A row's marks have these bits.
inline constexpr std::uint8_t opens_window_mark = 1, begins_cell_mark = 2, context_mark = 4;
/// These say that the word opens or closes a bracket, or is a colon or a semicolon.
inline constexpr std::uint8_t opens_bracket_mark = 8, closes_bracket_mark = 16, clause_mark = 32;
/// From the second rules on, these say that a negation ends at the word, and that links reach from
/// the window that it opens into the one before.
inline constexpr std::uint8_t contrast_mark = 64, detail_mark = 128;

struct WordRange {
  std::size_t begin = 0, end = 0;
};

WordRange touched_words(std::span<const Word> words, notes::TextPlace place);

struct WordWindows {
  TokenIds tokens;  ///< of all words, without the tokenizer's prefix and suffix
  std::vector<Word> words;
  /// Each is a range of words, of which at least one is not blank.
  std::vector<std::pair<std::size_t, std::size_t>> windows;
  std::vector<notes::Sentence> sentences = {};  ///< of the document, if the cut needed them
  std::vector<notes::SignedPlace> signs = {};   ///< in the document, from the second rules on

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
  /// Returns the marks of each visible word. Windows must not overlap.
  std::vector<std::uint8_t> row_marks() const;
};

enum class PlainCut : std::uint8_t {
  overlapping,  ///< neighbours share up to a quarter of the limit
  full,         ///< each window takes as many further words as fit
  sentences     ///< windows end with paragraphs, lines or sentences, so they read like short notes
};

/// With rules, windows follow the note's structure, as clinical/heads/structured_windows.hpp says,
/// and a number and its unit are two words.
using WindowCut = std::variant<PlainCut, notes::StructureRules>;

/// Returns how documents are cut for the heads that we train.
inline WindowCut trained_window_cut(HeadLayout layout) {
  if (layout.scores_mentions()) return static_cast<notes::StructureRules>(layout.structure);
  return layout.has_tags() ? PlainCut::sentences : PlainCut::full;
}

/// Returns windows of whole words with at most `limit` tokens. A word of more tokens counts as
/// several. Errors: the tokenizer's.
Result<WordWindows> cut_word_windows(const model::Tokenizer& tokenizer, std::string_view document,
                                     std::size_t limit, WindowCut how = PlainCut::overlapping);

}  // namespace hippocrypt::task
