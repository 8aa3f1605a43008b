#pragma once
// Finds the rows of withdrawn patients in a text table or in JSON Lines, whatever else they hold.

#include <cstddef>
#include <filesystem>
#include <set>

#include "federation/client/data/withdrawn_patients.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::federation {

struct WithdrawnRows {
  std::set<std::size_t> lines = {};  ///< that these rows take, from 1
  char line_end = '\n';
  bool has_patient_field = false;  ///< It is false for another format, or unreadable IDs.
  bool has_rows_without_id = false;
};

/// Of `reading`, only `patient`, `encoding` and `quotes` count. Errors: those of
/// InputFile::from_path.
Result<WithdrawnRows> find_withdrawn_rows(const std::filesystem::path& file,
                                          const notes::ReadOptions& reading,
                                          const WithdrawnPatients& withdrawn);

/// Replaces the file by one without these rows, and with all other bytes. Errors: io.
Status remove_rows(const std::filesystem::path& file, const WithdrawnRows& rows);

}  // namespace hippocrypt::federation
