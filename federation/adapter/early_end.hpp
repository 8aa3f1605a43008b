#pragma once
// A run that `hippocrypt finish` has ended before its last round.

#include <cstdint>
#include <filesystem>
#include <optional>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Notes in the folder of a federation's party that the run has ended after so many rounds. Errors:
/// io.
Status mark_early_end(const std::filesystem::path& run_folder, std::uint32_t rounds);
/// Returns those rounds, or nothing without a readable mark.
std::optional<std::uint32_t> early_end_of(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
