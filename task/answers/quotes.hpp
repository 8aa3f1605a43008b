#pragma once
// Finds the sentences of an input that its answer repeats, and those that a written answer lacks.

#include <string>
#include <string_view>
#include <vector>

#include "model/lora/sentence_selector.hpp"
#include "task/answers/stems.hpp"

namespace hippocrypt::task {

/// Returns what a selector learns from one pair. It depends on nothing but that pair.
model::LabelledInput label_input(std::string_view input, std::string_view reference);

struct Quote {
  std::string text;  ///< is one line, with the heading that governs the sentence
  Stems content;     ///< leaves out that heading
  double score = 0;
};

/// Holds the sentences of one input that score above a threshold. They change no answer that is a
/// question, JSON or markup.
class SelectedSentences {
 public:
  SelectedSentences(const model::SentenceSelector& selector, std::string_view input,
                    double threshold);

  /// Returns whether their scores add up to 1, so that a right answer would probably repeat one.
  bool are_expected() const;
  /// Returns whether they are expected, and the answer has none of their long words. That is
  /// usually a stock answer, which would contradict them.
  bool should_replace(std::string_view answer) const;
  /// Returns those that the answer lacks, in the input's order.
  std::vector<Quote> missing_from(std::string_view answer) const;

 private:
  std::vector<Quote> selected_;
};

}  // namespace hippocrypt::task
