#pragma once
// What a hospital stores only so that its run can continue, and deletes however the run ends.

#include <filesystem>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// Notes in a hospital's folder of a run that the run stores hidden states or inputs at `path`.
/// Errors: io.
Status note_cached_inputs(const std::filesystem::path& folder, const std::filesystem::path& path);

/// Deletes the features, and what note_cached_inputs has noted, unless a run is using that. A
/// resumed run computes them again.
void delete_cached_inputs(const std::filesystem::path& folder);

/// Also deletes the shares of noise, once the hospital takes no further step.
void delete_step_files(const std::filesystem::path& folder);

/// Does that for each hospital of a run that has ended for good, and deletes its best model so far.
void delete_leftovers(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
