#pragma once
// Finds the phrases of names in a text by their pieces of four letters, so that "fractured" and
// "basket ball" are found too. python/adapter/labels.py repeats these rules.

#include <unordered_map>

#include "task/config/name_list.hpp"
#include "task/config/note_words.hpp"
#include "task/names/name_matches.hpp"

namespace hippocrypt::task {

/// Returns a name without its brackets, and with "or" in place of commas, semicolons and slashes.
std::string with_or_between_phrases(std::string_view name);

/// Returns whether the names of so many labels have a word that it tells nothing.
bool is_common_word(std::size_t labels_with_word, std::size_t labels);

/// Any number of threads may use it.
class PhraseMatcher {
 public:
  PhraseMatcher(std::size_t labels, std::span<const LabelName> names);

  /// Returns the features of each label's best phrases in each sentence, in the sentences' order.
  /// The text must have been read with its letters.
  std::vector<SentenceFeatures> match(const NoteWords& text) const;

 private:
  /// Says that a name of the label has a phrase.
  struct Use {
    std::uint32_t label = 0;
    bool is_first = false;
    double share_of_name = 0;  ///< It is 1 over the number of words in the name's phrases.
  };
  struct Phrase {
    double weight = 0;  ///< It is the sum over its pieces.
    std::vector<Use> uses = {};
  };
  struct Piece {
    double weight = 0;  ///< It is lower the more phrases have the piece.
    std::vector<std::uint32_t> phrases = {};
  };
  class Pass;

  std::size_t labels_;
  std::vector<Phrase> phrases_;
  std::vector<Piece> pieces_;
  std::unordered_map<WordHash, std::uint32_t> piece_places_;
  /// It tells at once that no phrase has a piece, which holds for most.
  std::vector<bool> piece_buckets_ = std::vector<bool>(word_buckets);
};

/// Returns NameMatches::OfLabel::neighbours for a phrase that stands there. They tell "fell off a
/// ladder" from "onto the floor", in the same way for all values of a field.
std::array<std::uint16_t, neighbour_places> neighbours_of(WordRun phrase, const NoteWords& text);

}  // namespace hippocrypt::task
