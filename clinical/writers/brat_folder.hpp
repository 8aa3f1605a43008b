#pragma once
// Writes suggestions as a collection of brat, with a folder for each patient.

#include <cstddef>
#include <filesystem>
#include <string>

#include "hippocrypt/result.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::app {

/// `position` counts from 0. Errors: invalid_config (the patient's ID cannot name a folder).
Status check_brat_patient(const notes::Note& note, std::size_t position);
/// Removes `folder` if it is empty. Errors: invalid_config (it holds files).
Status prepare_brat_folder(const std::filesystem::path& folder);

/// Turns the JSON Lines of TableLines into `folder`, which appears only when it is whole and which
/// only its owner can enter. Each patient's folder gets `origins`. Errors: io.
Status write_brat_folder(const std::filesystem::path& records, const std::filesystem::path& folder,
                         const task::TaskConfig& task, const std::string& origins);

}  // namespace hippocrypt::app
