#pragma once
// The half page with which a statement begins, for a reader who does not know differential privacy.

#include "privacy/statement/release.hpp"

namespace hippocrypt::privacy {

/// Says whether the model may leave the hospital, what the guarantee means, and what must be
/// checked. For a run that has trained nothing, it says only that there is no model.
std::vector<Passage> lay_summary(const Statement& statement);

/// Returns the last passage of that summary.
Passage checks_passage(bool is_private);

/// Says what a run has used a hospital's notes for, by what it has charged.
std::string charge_sentence(const std::string& hospital, bool has_trained, bool has_scored);

}  // namespace hippocrypt::privacy
