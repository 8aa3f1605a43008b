#pragma once
// Errors on standard error, results on standard output: text for people, JSON for programs.

#include <iosfwd>
#include <nlohmann/json.hpp>
#include <string>

#include "app/common/json_output.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/exit_codes.hpp"
#include "cli/support/notices.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Writes "error: <cause>" as one line (control characters, which a hostile file could carry into
/// the terminal, become '?') and returns the exit code that goes with it.
ExitCode report_error(std::ostream& err, const Error& error);

/// Whether nobody reads standard output any more, as after "| head". That is no error: what had
/// to be said was said.
bool is_reader_gone();

/// Prints the result of --json, and adds the recorded notices, if any, to its list "notices".
void print_result(nlohmann::ordered_json result);

/// Prints one of the two to standard output.
void print_either(bool as_json, const nlohmann::ordered_json& json, const std::string& text);

}  // namespace hippocrypt::cli
