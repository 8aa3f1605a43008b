#pragma once
// What `init` says about the file that it has written.

#include <string>

#include "app/planning/study_file.hpp"
#include "federation/common/federation_config.hpp"
#include "task/survey.hpp"

namespace hippocrypt::cli {

/// Prints the text, and adds it to the notices of `--json`.
void print_task_summary(const std::string& text);

/// Describes the task as the notes have it, with the warnings about their annotations.
void report_task(const federation::FederationConfig& config, const task::TaskSurvey& survey,
                 const std::string& remark);

/// Gives advice on the model and the adapter, and names the commands that follow.
void report_next_steps(const app::StudyAnswers& flags, const federation::FederationConfig& config,
                       double quoted_share);

}  // namespace hippocrypt::cli
