#pragma once
// Lists the files that hold a hospital's notes.

#include <filesystem>
#include <vector>

#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Returns those of the validation file and the test file that the hospital has.
inline std::vector<std::filesystem::path> heldout_files_of(const HospitalConfig& hospital) {
  std::vector<std::filesystem::path> files;
  for (const auto option : notes::split_file_options) {
    const std::string& file = hospital.note_fields.*option;
    if (!file.empty()) files.emplace_back(file);
  }
  return files;
}

/// Returns its own notes, or those from which it is dealt patients, and then its held-out files.
inline std::vector<std::filesystem::path> note_files_of(const HospitalConfig& hospital) {
  std::vector<std::filesystem::path> files = hospital.deal.pool;
  if (!hospital.notes.empty()) files.push_back(hospital.notes);
  files.append_range(heldout_files_of(hospital));
  return files;
}

}  // namespace hippocrypt::federation
