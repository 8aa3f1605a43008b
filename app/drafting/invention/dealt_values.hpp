#pragma once
// Deals the listed values of an answer's fields, so that each occurs about as often as any other.

#include <string>
#include <vector>

#include "base/shuffle.hpp"
#include "task/config/answer_form.hpp"

namespace hippocrypt::app {

struct InventedPair {
  std::string input, answer;
};

/// Every field of the form must have a list. The form and the sequence must outlive it.
class DealtValues {
 public:
  DealtValues(const task::AnswerForm& form, SeededSequence& random)
      : form_{form}, random_{random}, decks_(form.fields().size()) {}

  /// Returns the name of a value for each field.
  std::vector<std::string_view> next() {
    std::vector<std::string_view> names;
    for (std::size_t field = 0; field < decks_.size(); ++field) {
      std::vector<std::string_view>& deck = decks_[field];
      if (deck.empty()) {
        for (const task::AnswerValue& value : form_.fields()[field].values)
          deck.push_back(value.name);
        shuffle_with_seed(deck, random_);
      }
      names.push_back(deck.back());
      deck.pop_back();
    }
    return names;
  }

 private:
  const task::AnswerForm& form_;
  SeededSequence& random_;
  std::vector<std::vector<std::string_view>> decks_;
};

}  // namespace hippocrypt::app
