#pragma once
// Chooses how a new run asks its model for written answers.

#include "app/planning/study_file.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Sets the task's format, and the date that its chat template writes. A run with a start takes
/// both from there. Errors: invalid_config (the model's chat template cannot be used).
Status choose_prompt_format(StudyAnswers& answers, const OnNotice& note);

}  // namespace hippocrypt::app
