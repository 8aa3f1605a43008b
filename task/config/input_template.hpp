#pragma once
// Templates that name columns. The readers of notes compose the columns into one input, so a prompt
// is always built from a single {text}.

#include <optional>
#include "hippocrypt/notice.hpp"
#include "task/config/public_text.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::task {

/// Returns whether a template has columns in place of {text}.
bool names_only_columns(std::string_view form);

/// Moves the lines of the template that name columns into task.input, and leaves {text} for them.
void split_template(TaskConfig& task);

/// Returns what is wrong with the settings that turn a record into a prompt; the key is null if
/// nothing is.
PublicTextFault reading_fault(const TaskConfig& task);

/// Warns of names in braces that nothing fills in.
std::optional<Notice> placeholder_warning(const TaskConfig& task);

}  // namespace hippocrypt::task
