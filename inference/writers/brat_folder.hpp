#pragma once
// Writes suggestions as a collection of brat, with a folder for each patient.

#include <filesystem>
#include <span>
#include <string>

#include "hippocrypt/result.hpp"
#include "notes/note.hpp"
#include "task/config/task_config.hpp"

namespace hippocrypt::app {

/// Removes `folder` if it is empty. Errors: invalid_config (it holds files, or a patient's ID
/// cannot name a folder).
Status prepare_brat_folder(const std::filesystem::path& folder, std::span<const notes::Note> notes);

/// Turns the JSON Lines of TableLines into `folder`, which appears only when it is whole and which
/// only its owner can enter. Each patient's folder gets `origins`. Errors: io.
Status write_brat_folder(const std::filesystem::path& records, const std::filesystem::path& folder,
                         const task::TaskConfig& task, const std::string& origins);

}  // namespace hippocrypt::app
