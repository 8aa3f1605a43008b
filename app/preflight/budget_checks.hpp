#pragma once
// Whether a hospital's privacy budget covers the run, and whether it would be well spent.

#include <cstddef>
#include <filesystem>
#include <vector>

#include "app/preflight/check.hpp"
#include "federation/client/data/run_notes.hpp"

namespace hippocrypt::app {

/// Fails if the budget does not cover the next round. Warns if it does not cover the rest of the
/// run, or would be spent on a toy model. `folder` holds the hospital's runs.
std::vector<Check> check_spending(federation::RunNotes& notes, std::size_t hospital,
                                  const std::filesystem::path& folder);

}  // namespace hippocrypt::app
