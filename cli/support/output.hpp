#pragma once
// Errors on standard error, results on standard output: text for people, JSON for programs.

#include <iosfwd>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "cli/support/exit_codes.hpp"

namespace hippocrypt::cli {

/// Writes "error: <cause>" as one line (control characters, which a hostile file could carry into
/// the terminal, become '?') and returns the exit code that goes with it.
ExitCode report_error(std::ostream& err, const Error& error);

/// Whether nobody reads standard output any more, as after "| head". That is no error: what had
/// to be said was said.
bool is_reader_gone();

/// Writes `value` indented and with a newline. Bytes that are not UTF-8 are replaced, numbers that
/// are not finite become null.
void print_json(std::ostream& out, const nlohmann::ordered_json& value);

/// Prints one of the two to standard output.
void print_either(bool as_json, const nlohmann::ordered_json& json, const std::string& text);

/// Null where there is no value.
template <class Value>
nlohmann::ordered_json or_null(const std::optional<Value>& value) {
  return value ? nlohmann::ordered_json(*value) : nlohmann::ordered_json(nullptr);
}

/// Control characters become question marks: what peers say must not move a terminal's cursor or
/// forge another line.
std::string without_controls(std::string_view text);

}  // namespace hippocrypt::cli
