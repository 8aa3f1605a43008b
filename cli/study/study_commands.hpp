#pragma once
// The subcommands of `hippocrypt study`, and what they share.

#include <filesystem>

#include "cli/support/flags.hpp"

namespace hippocrypt::cli {

void add_study_create(CLI::App& study, int& exit_code);
void add_study_accept(CLI::App& study, int& exit_code);
void add_study_approve(CLI::App& study, int& exit_code);
void add_study_status(CLI::App& study, int& exit_code);
void add_study_update(CLI::App& study, int& exit_code);
void add_study_renew(CLI::App& study, int& exit_code);
void add_study_revoke(CLI::App& study, int& exit_code);

void add_study_folder(CLI::App& command, std::filesystem::path& folder);

/// Asks for `value` if no flag has given it. Errors: those of ask.
Status ask_if_open(std::string& value, const char* flag, const std::string& question);

/// Succeeds if a user at a terminal types yes. Errors: cancelled, invalid_config (there is no such
/// user; it names `flags`).
Status confirm_step(const std::string& question, const std::string& flags);

}  // namespace hippocrypt::cli
