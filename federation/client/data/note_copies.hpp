#pragma once
// The copies of DataFrames and Parquet files that the Python module keeps beside its runs, as JSON
// Lines. They belong to the program, so it takes withdrawn patients out of them.

#include <filesystem>
#include <string>
#include <vector>

#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Names the folder of the copies, which is in a folder of runs.
inline constexpr const char* note_copies_folder = ".notes";

bool is_note_copy(const std::filesystem::path& file);

/// Returns those of the hospital's notes, label file and held-out files that are such copies.
std::vector<std::filesystem::path> note_copies_of(const HospitalConfig& hospital);

/// Removes the rows of withdrawn patients, and returns whether there were any. `patient_option` is
/// ReadOptions::patient, and may be empty. Errors: io.
Result<bool> erase_from_copy(const std::filesystem::path& file, const std::string& patient_option,
                             const WithdrawnPatients& withdrawn);

}  // namespace hippocrypt::federation
