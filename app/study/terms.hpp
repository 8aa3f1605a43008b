#pragma once
// Says in plain words what a study asks of a party.

#include "app/study/proposal.hpp"

namespace hippocrypt::app {

/// Describes what the party spends, what leaves it, and what stays.
std::string terms_text(const Proposal& proposal);

/// Returns a line for each change, with a mark on those that concern privacy.
std::string changes_text(const std::vector<SettingChange>& changes);

}  // namespace hippocrypt::app
