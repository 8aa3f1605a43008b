#pragma once
// The copies of notes that the program has made: the Python module's DataFrames and Parquet files,
// as JSON Lines beside its runs, and the console's uploads. It takes withdrawn patients out of
// them.

#include <cstdint>
#include <filesystem>
#include <vector>

#include "federation/client/data/withdrawn_patients.hpp"
#include "federation/common/federation_config.hpp"

namespace hippocrypt::federation {

/// Names the folder of the Python module's copies, which is in a folder of runs.
inline constexpr const char* note_copies_folder = ".notes";

bool is_note_copy(const std::filesystem::path& file);

/// Returns those of the hospital's notes, label file and held-out files that are such copies.
std::vector<std::filesystem::path> note_copies_of(const HospitalConfig& hospital);

enum class CopyChange : std::uint8_t {
  none,
  rows_removed,
  deleted,       ///< It was an upload of a format whose rows cannot be removed.
  not_searched,  ///< It is an upload in which no patient IDs were found.
};

/// Leaves nothing of withdrawn patients in the copy. `reading` is that of a run which has read it,
/// or empty. Errors: io.
Result<CopyChange> erase_from_copy(const std::filesystem::path& file,
                                   const notes::ReadOptions& reading,
                                   const WithdrawnPatients& withdrawn);

/// Says what to do if a file of the hospital is missing from a folder of uploads. Errors:
/// not_found.
Status check_uploads_exist(const HospitalConfig& hospital);

}  // namespace hippocrypt::federation
