#pragma once
// Deals the patients of shared files to the hospitals of a simulation.

#include <functional>
#include <optional>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "federation/common/partition.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::federation {

using ExportReader =
    std::function<Result<notes::NoteFile>(const std::filesystem::path&, const notes::ReadOptions&)>;

struct DealtNotes {
  /// Has an entry for each of config.hospitals, which is empty for one with notes of its own.
  std::vector<std::optional<notes::NoteFile>> files;
  std::vector<Partition> partitions = {};  ///< one for each group
};

/// Which patients a hospital gets follows from the configuration and its seed alone, and no patient
/// is at two. Held-out patients are dealt in the same proportion. Errors: those
/// of `read`; out_of_range (too few patients; names group and numbers); mismatch (a patient in two
/// files).
Result<DealtNotes> deal_notes(const FederationConfig& config, const ExportReader& read);

}  // namespace hippocrypt::federation
