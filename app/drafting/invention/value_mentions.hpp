#pragma once
// Says how a text might mention a listed value. An official name hardly ever stands in a note
// whole: "beds or bedframes, other or not specified" is written as "bed".

#include <map>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "task/config/answer_form.hpp"

namespace hippocrypt::app {

/// Holds the phrases of the values of one field, whose names must outlive it.
class ValueMentions {
 public:
  explicit ValueMentions(const task::AnswerField& field);

  /// Returns a mention of the value with this name, in small letters.
  std::string draw(std::string_view name, SeededSequence& random) const;
  /// Returns whether a word is one of the value's, begins one, or ends with one.
  bool is_word_of(std::string_view name, std::string_view word) const;

 private:
  using Phrase = std::vector<std::string>;

  std::map<std::string_view, std::vector<Phrase>> phrases_;  ///< No name is without one.
};

/// Returns the parts of a text between its spaces.
std::vector<std::string> spaced_words(std::string_view text);

}  // namespace hippocrypt::app
