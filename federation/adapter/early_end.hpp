#pragma once
// A run that `hippocrypt finish` has ended before its last round.

#include <filesystem>
#include <optional>

#include "federation/adapter/adapter_statement.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::federation {

/// Notes in the folder of a federation's party that the run has ended after so many rounds. Errors:
/// io.
Status mark_early_end(const std::filesystem::path& run_folder, std::uint32_t rounds);
/// Returns those rounds, or nothing without a readable mark.
std::optional<std::uint32_t> early_end_of(const std::filesystem::path& run_folder);

/// Limits the run's bound to the steps that can have been taken when `record.rounds` rounds were
/// over. A run with more than two evaluations keeps its bound: its scores may have decided the end.
StatedRun ended_early(StatedRun run, const RunRecord& record);

}  // namespace hippocrypt::federation
