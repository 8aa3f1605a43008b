#pragma once
// Finds the terms of a terminology that name a task's labels.

#include "clinical/terms/term_index.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

struct CodeNames {
  /// Each is a place in task.labels, and a term that points into the index.
  std::vector<std::pair<std::size_t, std::string_view>> names = {};
  std::vector<std::string> warnings = {};
};

/// Gives a label the terms of its code in one vocabulary: the one that has most of its field's
/// labels. Where codes have a hierarchy of prefixes, it also gets those of the codes below it.
CodeNames names_of_codes(const TermIndex& index, const TaskConfig& task);

/// Returns the form in which codes are compared. The dot behind a category does not count.
std::string code_key(std::string_view code);

}  // namespace hippocrypt::task
