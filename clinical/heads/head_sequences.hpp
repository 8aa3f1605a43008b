#pragma once
// Turns a note into the windows from which a head learns. All errors are the tokenizer's.

#include "clinical/heads/word_windows.hpp"
#include "task/sequences/note_sequences.hpp"

namespace hippocrypt::task {

/// Returns a window between the tokenizer's prefix and suffix, with its rows but without targets.
TokenSequence head_window(const model::Tokenizer& tokenizer, const WordWindows& cut,
                          std::size_t window, bool has_tags);

/// Makes each word a row of exactly one window. Without offsets, every place of a fact's value is a
/// mention. Of overlapping mentions of one kind, the longest is learned.
Result<Sequences> tagged_sequences(const notes::Note& note, const SequenceBuilder& builder);

/// Teaches only these assertions of the note's marked mentions, and no kind.
Result<Sequences> assertion_sequences(const notes::Note& note, AnnotatedValues assertions,
                                      const SequenceBuilder& builder);

Result<Sequences> labelled_sequences(const notes::Note& note, const SequenceBuilder& builder);

/// Replaces the matches of each note by those of its case, whose windows must follow each other.
void share_matches_of_cases(const TaskConfig& task, Sequences& windows);

}  // namespace hippocrypt::task
