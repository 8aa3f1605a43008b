#pragma once
// Reads the few-shot examples that a user has written.

#include <string>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::app {

/// Gives the task the examples of a file in any format for notes. It may have the columns that
/// `of_notes` names. Returns warnings about what an example cannot keep.
/// Errors: those of read_notes; invalid_config (patient IDs, marks, no answers).
Result<std::vector<Notice>> read_example_file(const std::string& path,
                                              const notes::ReadOptions& of_notes,
                                              task::TaskConfig& task);

/// Refuses examples that do not fit the task, or that carry a mark. Errors: invalid_config.
Status check_examples_fit(const task::TaskConfig& task);

}  // namespace hippocrypt::app
