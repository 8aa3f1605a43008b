#pragma once

#include "task/notes/note_file.hpp"

namespace hippocrypt::app {

/// Is the TrainFold of app/inference/review/review_options.hpp. Errors: those of start_run.
Result<std::filesystem::path> train_fold(const std::filesystem::path& run, notes::NoteFile notes,
                                         const std::filesystem::path& scratch);

}  // namespace hippocrypt::app
