#pragma once
// The places of the facts that annotators gave a note.

#include <map>

#include "task/example.hpp"

namespace hippocrypt::task {

/// Returns the marked spans. Without offsets, every place of a fact's value is a mention, and
/// `unquoted` counts by kind the facts that have none.
std::vector<notes::Mention> mentions_of(const NoteFacts& known, std::string_view document,
                                        std::map<std::string, std::size_t>& unquoted);

/// Returns the mentions of all kinds, also those that the task lacks, in bytes of document_of().
std::vector<notes::Mention> marked_mentions(const notes::Note& note, const TaskConfig& task);

}  // namespace hippocrypt::task
