#pragma once
// Measures adapter.frozen_factor for a new configuration. It reads no notes.

#include "app/planning/study_file.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Returns whether the recipe would use a factor, and the answers behind `config` give none. A
/// learning rate of the user's own is meant for a random factor.
bool wants_public_factor(const federation::FederationConfig& config, const StudyAnswers& answers);

/// Sets answers.frozen_factor. If this machine cannot compute it, `note` gets a warning.
void add_public_factor(const federation::FederationConfig& config, StudyAnswers& answers,
                       const OnNotice& note);

}  // namespace hippocrypt::app
