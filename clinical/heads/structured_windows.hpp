// Cuts a document by its structure. An encoder reads each sentence, list item or table row alone,
// in one line, behind the heading that governs it. python/adapter/mentions.py cuts alike.
#pragma once

#include "clinical/heads/word_windows.hpp"

namespace hippocrypt::task {

/// Errors: the tokenizer's.
Result<WordWindows> cut_structured_windows(const model::Tokenizer& tokenizer,
                                           std::string_view document, std::size_t limit,
                                           notes::StructureRules rules);

}  // namespace hippocrypt::task
