#pragma once
// Formats the help of all three programs, and explains mistakes on their command lines.

#include <CLI/CLI.hpp>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Flags of these groups are listed under them as headings. Only --help-all shows all of them.
inline constexpr const char* note_flags_heading = "Reading notes";
inline constexpr const char* more_flags_heading = "More options";
/// Names the topic of `hippocrypt help` that explains the flags for reading notes.
inline constexpr const char* reading_topic = "reading";

/// Returns the command as a user types it: "hippocrypt eval choice".
std::string full_name(const CLI::App& command);
/// Returns the subcommands of `command`, without its option groups.
std::vector<const CLI::App*> subcommands_of(const CLI::App& command);
/// Returns the flags and arguments of `command`, including those of its option groups.
std::vector<const CLI::Option*> all_options_of(const CLI::App& command);

/// Returns what help calls the value of `option`: FILE, RUN, N, or its choices as {csv,json}. A
/// name that the command gave with type_name() wins over the table in value_names.cpp.
std::string value_name(const CLI::App& command, const CLI::Option& option);
/// Returns the help of `command`, wrapped at 100 columns.
std::string help_text(const CLI::App& command, bool shows_all = false);
/// Returns the flags of `command` in the group `heading` under that heading, or "" if it has none.
std::string flag_list(const CLI::App& command, const std::string& heading, bool shows_all);

/// Returns the error for a word that is no subcommand of `parent`, with the nearest one.
Error unknown_command(const CLI::App& parent, const std::string& word);
/// Returns the mistake that ended parsing, or nothing if the user asked for help or the version.
std::optional<Error> usage_error(const CLI::App& program, const CLI::ParseError& error);

}  // namespace hippocrypt::cli
