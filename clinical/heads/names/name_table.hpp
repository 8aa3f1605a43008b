#pragma once
// Reads the names of labels from the user's table, or from a terminology.

#include <filesystem>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/code_list.hpp"

namespace hippocrypt::task {

/// Returns the values of each field in a table of names or a list of codes. Other files, and those
/// with more values than a task may have, give none. Errors: those of reading it, and with
/// `is_public` of check_table_is_public.
Result<std::vector<CodeList>> read_code_lists(const std::filesystem::path& file,
                                              const std::string& encoding, bool is_public);

/// Adds the lists' fields and values to the task, or only the values of its fields if it has any.
void add_labels_of_lists(std::span<const CodeList> lists, TaskConfig& task);

/// Adds to task.names what the file says about task.labels, and returns notices about that.
/// A table has the columns value, code, name or pattern, and optionally field. In a terminology, a
/// label also gets the terms of the codes below it, as C50 gets those of C50.1. Errors: those of
/// Terminology::open, and with `is_public` of check_table_is_public; invalid_config (no row fits a
/// label, or name_fault objects).
Result<std::vector<Notice>> add_names_of_file(const std::filesystem::path& file,
                                              const std::string& encoding, TaskConfig& task,
                                              bool is_public);

}  // namespace hippocrypt::task
