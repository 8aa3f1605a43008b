#pragma once
// Chooses how a new run asks its model for written answers.

#include "app/planning/study_file.hpp"
#include "federation/common/federation_config.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Sets the task's format, and the date that its chat template writes. A run with a start takes
/// both from there. Errors: invalid_config (the model's chat template cannot be used).
Status choose_prompt_format(StudyAnswers& answers, const OnNotice& note);

/// Returns whether the answers ask for an activated adapter that `draft` does not have yet.
bool lacks_invocation(const federation::FederationConfig& draft, const StudyAnswers& answers);

/// Adds the tokens that open an answer in the prompts of `draft`. If the steps will ask a blind
/// server, it also keeps the effort's usual rounds. Errors: those of open_model_text and
/// find_invocation.
Status add_invocation(const federation::FederationConfig& draft, StudyAnswers& answers);

}  // namespace hippocrypt::app
