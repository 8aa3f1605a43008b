#pragma once
// Says in plain words what a party agrees to.

#include <string>
#include <vector>

#include "app/study/proposal.hpp"
#include "app/training/consent.hpp"

namespace hippocrypt::app {

/// Fills in `terms`, `accepted_terms`, `spending` and `time_forecast`, from the hospital's files.
void add_study_terms(Proposal& proposal);
/// Returns all of proposal.terms in full.
std::string stored_terms_text(const Proposal& proposal);
/// Returns the same with the forecast of the time.
std::string terms_text(const Proposal& proposal);
/// Returns the summaries of those terms that the party has not accepted before, and the
/// forecast of the time.
std::string new_terms_text(const Proposal& proposal);

/// Returns a line for each change, with a mark on those that concern privacy.
std::string changes_text(const std::vector<SettingChange>& changes);

}  // namespace hippocrypt::app
