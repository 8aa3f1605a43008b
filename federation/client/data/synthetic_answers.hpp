#pragma once
// Makes public training sequences in the format of a decoder's task. Each input is a passage of a
// synthetic note, and its answer quotes random phrases of it.

#include "task/sequences/note_sequences.hpp"

namespace hippocrypt::federation {

/// The task must write answers or facts. The sequences leave out prompt_prefix(). Errors: those of
/// whole_prompt.
Result<task::Sequences> synthetic_answers(const task::TextCodec& codec, std::size_t count);

}  // namespace hippocrypt::federation
