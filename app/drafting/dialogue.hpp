#pragma once
// How drafting talks to whoever has asked for a configuration.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/progress_listener.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct Question {
  const char* flag;  ///< that answers it too
  const char* text;
};

struct Dialogue {
  /// Returns the answer without the blanks around it. Errors: invalid_config (there is none).
  std::function<Result<std::string>(const Question&)> ask;
  /// Tells whether a person answers. A script gets only the questions that have no default.
  bool has_person = false;
  OnNotice note;
  /// These take whole lines: what was found in the notes, and what helps with the next question.
  std::function<void(const std::string&)> print, explain;
  std::shared_ptr<ProgressListener> progress = std::make_shared<ProgressListener>();

  void note_all(const std::vector<Notice>& notices) const {
    for (const Notice& notice : notices) note(notice);
  }
};

}  // namespace hippocrypt::app
