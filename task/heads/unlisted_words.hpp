#pragma once
// What a list of terms teaches: its matches lie within mentions, and other words probably do not.

#include "task/heads/mention_chain.hpp"
#include "task/heads/word_windows.hpp"

namespace hippocrypt::task {

float knob(const char* name, float value);

/// Takes the targets of a note's matches, and turns outside_tag into unlisted_tag.
void mark_unlisted_words(const TaskConfig& task, std::string_view document,
                         std::span<const Word> words, std::span<std::uint8_t> targets);

/// Adds to one kind's scores the log-likelihood that the list gives these tags, for any mentions.
void add_list_evidence(std::span<const std::uint8_t> tags, std::span<ChainWord> words);

}  // namespace hippocrypt::task
