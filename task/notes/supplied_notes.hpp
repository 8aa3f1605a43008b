#pragma once
// Notes that a program supplies from memory, under the same rules as those of a file.

#include <string>
#include <vector>

#include "hippocrypt/note_source.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::notes {

/// Repairs, checks and splits them as read_notes does. Messages call them `name`, and count them
/// from 1. Errors: malformed (also a note without a patient ID), mismatch, limit_exceeded and
/// invalid_config (similar IDs), as in read_notes.
Result<NoteFile> read_supplied_notes(std::vector<hippocrypt::Note> supplied,
                                     const std::string& name, ReadOptions options = {});

}  // namespace hippocrypt::notes
