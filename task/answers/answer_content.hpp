#pragma once
// Measures whether written answers say what their references say. ROUGE misses that where many
// references share a stock phrase.

#include <span>

#include "task/answers/exchange.hpp"
#include "task/task.hpp"

namespace hippocrypt::task {

/// Scores the words of prose by their first five characters, and items and words with digits whole.
/// Each is weighted by its squared inverse document frequency among the references.
AnswerContent content_of(const Task& task, const ScoredModel& answered);

/// Adds the F1 of the pairs of long words that the answer and the reference have copied from the
/// input to two counts, as right and wrong shares. They sum to at most 1, and depend on no other
/// patient, so a private evaluation can release them.
void count_copied_phrases(const Exchange& exchange, std::string_view answer,
                          std::span<double> counts);

}  // namespace hippocrypt::task
