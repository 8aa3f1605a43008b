#pragma once
// One value of a setting can have several spellings, and a later release may choose another. This
// file knows which spellings mean the same, so that no run is refused for its spelling.

#include <vector>

#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// Gives each value of `now` the spelling that it has in `began`, if the two mean the same.
void adopt_spellings(const std::vector<Setting>& began, std::vector<Setting>& now);

}  // namespace hippocrypt::federation
