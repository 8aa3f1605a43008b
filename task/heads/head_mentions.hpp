#pragma once
// Turns a trained head's logits for the words of a document into mentions.

#include "task/heads/word_windows.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::task {

/// Takes a row of finite logits for each word, and returns the mentions in order. They may overlap
/// if their kinds differ in more than an assertion prefix such as "absent_".
std::vector<FoundFact> head_mentions(std::string_view document, std::span<const Word> words,
                                     std::span<const std::string> kinds, ConstMatrixView logits);

}  // namespace hippocrypt::task
