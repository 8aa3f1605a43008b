#pragma once
// The part of `init` that asks before anything from real notes becomes a setting.

#include "hippocrypt/result.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::cli {

/// Has a user at a terminal confirm whatever `task` holds beyond what was `given`. Errors:
/// invalid_config (there is no terminal, or the user declines).
Status confirm_found_settings(const task::TaskConfig& task, const task::TaskConfig& given,
                              const task::TaskConfig& of_start);

/// Says who will see the task's kinds or labels, and how to change them.
std::string list_advice(const task::TaskConfig& task, bool is_shared);

}  // namespace hippocrypt::cli
