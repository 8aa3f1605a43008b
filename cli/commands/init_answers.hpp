#pragma once
// The flags and questions that `init` and `study create` share.

#include <cstdint>

#include "cli/commands/init_party.hpp"
#include "cli/support/flags.hpp"

namespace hippocrypt::cli {

void add_cohort_flag(CLI::App& command, StudyAnswers& flags);
void add_run_answer_flags(CLI::App& command, StudyAnswers& flags);
/// `has_notes` says whether the command can recognise the task by itself.
void add_task_answer_flags(CLI::App& command, StudyAnswers& flags, std::string& type,
                           bool has_notes);

/// Asks until there is a model where the answer says. Errors: those of ask.
Result<std::string> ask_for_model();

/// Returns whether a classification with these answers needs no encoder. That is the meaning of
/// `quick`, unless another answer asks for what only an encoder has.
bool can_do_without_encoder(const StudyAnswers& flags);

/// Chooses the model "none" if the run `needs_none`, and otherwise asks for a missing one.
/// Errors: those of ask and open_config.
Status settle_model(StudyAnswers& flags, bool needs_none, const task::TaskConfig& of_start = {});

/// Adds the tables of --names to the task. Errors: those of add_names_of_file.
Status read_label_names(StudyAnswers& flags);
/// Asks for epsilon and the patients where they are open. Errors: invalid_config.
Status ask_for_privacy(StudyAnswers& flags);

/// Calls send_notes_once(), and says what it has chosen.
bool choose_last_layers(app::StudyAnswers& flags);

/// Asks for the public bound on tokens, and adds it to the settings. It shows `suggested`, unless
/// that is 0, but takes only what the user enters. It does nothing without a terminal. Errors:
/// those of ask.
Status ask_for_token_bound(StudyAnswers& flags, std::uint64_t suggested = 0);

}  // namespace hippocrypt::cli
