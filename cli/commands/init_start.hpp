#pragma once
// What `init --start` takes over from the run that it continues.

#include <string>
#include <vector>

#include "app/planning/study_file.hpp"

namespace hippocrypt::cli {

/// Takes the start's base model unless the flags name one.
void inherit_model(app::StudyAnswers& answers);

/// If the start is this hospital's own private run, fills in what the flags leave open: its name,
/// the options for reading, epsilon, the bound on patients and, unless `has_effort`, the effort.
void inherit_own_run(app::StudyAnswers& answers, bool has_effort, app::NotesSource& notes,
                     std::vector<std::string>& hospitals);

/// Keeps the start's values in a list of labels that was found in the notes, and says so.
void inherit_labels(const task::TaskConfig& of_start, task::TaskConfig& task);

}  // namespace hippocrypt::cli
