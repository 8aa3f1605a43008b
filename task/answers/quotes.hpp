#pragma once
// Finds the sentences of an input that its answer repeats, and those that a written answer lacks.

#include <string>
#include <string_view>
#include <vector>

#include "model/lora/sentence_selector.hpp"

namespace hippocrypt::task {

/// Returns what a selector learns from one pair. It depends on nothing but that pair.
std::vector<model::LabelledSentence> labelled_sentences(std::string_view input,
                                                        std::string_view reference);

struct Quote {
  std::string text;  ///< is one line, with the heading that governs the sentence
  double score = 0;
};

/// Returns the sentences that score above `threshold` and that `answer` lacks, in the input's
/// order. An answer that is a question, JSON or markup gets none.
std::vector<Quote> missing_quotes(const model::SentenceSelector& selector, std::string_view input,
                                  std::string_view answer, double threshold);

}  // namespace hippocrypt::task
