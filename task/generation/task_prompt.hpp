#pragma once
// Puts a document that a user gives as a prompt into the template of the model's task.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

struct TaskPrompt {
  std::string text;
  std::vector<Notice> messages = {};  ///< what the user should know about it
};

/// Returns `prompt` as it is if it is blank, has the template's words, or the task has no answers.
TaskPrompt prompt_for_task(const TaskModel& session, std::string_view prompt);

}  // namespace hippocrypt::task
