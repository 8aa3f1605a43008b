#pragma once
// Reads the names of labels from the user's table, or from a terminology.

#include <filesystem>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Adds the fields and values of a table of names to the task, or only the values of its fields if
/// it has any. Other files add nothing. Errors: those of reading it and of check_table_is_public.
Status add_labels_of_file(const std::filesystem::path& file, const std::string& encoding,
                          TaskConfig& task, bool is_public);

/// Adds to task.names what the file says about task.labels, and returns notices about that.
/// A table has the columns value, name or pattern, and optionally field. In a terminology, a label
/// also gets the terms of the codes below it, as C50 gets those of C50.1. Errors: those of
/// Terminology::open, and with `is_public` of check_table_is_public; invalid_config (no row fits a
/// label, or name_fault objects).
Result<std::vector<Notice>> add_names_of_file(const std::filesystem::path& file,
                                              const std::string& encoding, TaskConfig& task,
                                              bool is_public);

}  // namespace hippocrypt::task
