#pragma once
// The text of a task that leaves the hospital as it is: every party and whoever gets the adapter
// can read it, and epsilon does not cover it.

#include <string>
#include <vector>

#include "task/config/task_config.hpp"

namespace hippocrypt::task {

struct PublicList {
  const char* key;    ///< in [task]
  const char* entry;  ///< names one of them in a sentence, such as "label"
  std::vector<std::string> texts;
};

/// Returns all such text, without empty lists. A new setting of that kind must be added here.
std::vector<PublicList> public_lists(const TaskConfig& task);

struct PublicTextFault {
  const char* key = nullptr;  ///< null: there is none
  std::string cause = {};
};

/// Finds a text that carries the mark of a model or of a privacy account.
PublicTextFault marked_public_text(const TaskConfig& task);

}  // namespace hippocrypt::task
