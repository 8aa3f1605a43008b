#pragma once
// Turns a trained head's logits for the words of a document into mentions.

#include "clinical/heads/word_windows.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

// Both take the head's task, and a row of finite logits for each visible word.

/// Returns the mentions in order. They may overlap if their kinds differ in more than an assertion
/// prefix such as "absent_".
std::vector<notes::Mention> head_mentions(const TaskConfig& task, std::string_view document,
                                          const WordWindows& cut, ConstMatrixView logits);

/// Returns each word with the likeliest of the `asked` kinds, and the probability that it has any.
std::vector<notes::Mention> head_words(const TaskConfig& task, std::string_view document,
                                       const WordWindows& cut, std::span<const std::string> asked,
                                       ConstMatrixView logits);

}  // namespace hippocrypt::task
