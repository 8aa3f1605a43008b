#pragma once
// Identifies the windows that a declared task learns from.

#include <cstddef>
#include <vector>

#include "federation/client/data/hospital_data.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// Returns a hash of all windows with their answers, in any order, as a setting that a resumed run
/// compares. The fingerprint of the notes covers neither labels nor spans.
Setting windows_setting(const std::vector<DataUnit>& units);

}  // namespace hippocrypt::federation
