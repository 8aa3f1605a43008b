#pragma once
// Reads the few-shot examples that a user has written, and checks that they are invented.

#include <string>

#include "app/planning/study_file.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Gives the task the examples of a file in any format for notes. It may have the columns that
/// `of_notes` names. Returns warnings about what an example cannot keep.
/// Errors: those of read_notes; invalid_config (patient IDs, marks, no answers).
Result<std::vector<Notice>> read_example_file(const std::string& path,
                                              const notes::ReadOptions& of_notes,
                                              task::TaskConfig& task);

/// Refuses examples that do not fit the task, that carry a mark, or that repeat a passage or a
/// patient ID of `own`. Only the examples' author may give notes: refusing another party's examples
/// would tell that party who is a patient. Errors: those of read_notes; invalid_config.
Status check_own_examples(const task::TaskConfig& task, const std::vector<NotesSource>& own);

}  // namespace hippocrypt::app
