#pragma once
// Says in plain words what a party agrees to.

#include <string>
#include <vector>

#include "app/study/proposal.hpp"

namespace hippocrypt::app {

/// A party's folder keeps the terms that it has last accepted under this name.
inline constexpr const char* accepted_terms_file = "accepted_terms.txt";

/// Reads the hospital's notes and account.
std::vector<StudyTerm> study_terms(const Proposal& proposal);
/// Returns all of proposal.terms in full.
std::string terms_text(const Proposal& proposal);
/// Returns the summaries of those terms that the party has not accepted before.
std::string new_terms_text(const Proposal& proposal);

/// Returns a line for each change, with a mark on those that concern privacy.
std::string changes_text(const std::vector<SettingChange>& changes);

}  // namespace hippocrypt::app
