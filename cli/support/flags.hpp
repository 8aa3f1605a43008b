#pragma once
// What the commands have in common: kinds of flags, and the step from flags to an exit code.

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/support/app_names.hpp"
#include "cli/support/exit_codes.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// Prints the error, if there is one.
ExitCode conclude(const Status& status);
/// The same for checks, which have said what failed.
ExitCode conclude(const Result<bool>& has_passed);

/// Lets `command` run `work` when it is chosen. Returns the flags that `work` gets; they live as
/// long as the command.
template <class Flags, class Outcome>
Flags& set_work(CLI::App& command, Outcome (*work)(const Flags&), int& exit_code) {
  const auto flags = std::make_shared<Flags>();
  command.callback([flags, work, &exit_code] { exit_code = conclude(work(*flags)); });
  return *flags;
}

/// A command that only holds others, of which one must be chosen.
CLI::App& add_group(CLI::App& app, const char* name, const char* help);

template <class Value>
CLI::Option* add_required(CLI::App& command, const char* name, Value& value,
                          const std::string& help) {
  return command.add_option(name, value, help)->required();
}

/// The help shows the present value as the default.
template <class Value>
CLI::Option* add_defaulted(CLI::App& command, const char* name, Value& value, const char* help) {
  return command.add_option(name, value, help)->capture_default_str();
}

/// The same for one of some words.
void add_choice(CLI::App& command, const char* name, std::string& value, const char* help,
                const std::vector<std::string>& words);

/// Takes one value each time that it is given, so that a positional argument may follow.
template <class Value>
CLI::Option* add_repeatable(CLI::App& command, const char* name, std::vector<Value>& values,
                            const char* help) {
  return command.add_option(name, values, help)->allow_extra_args(false);
}

/// Takes the place of CLI::PositiveNumber, whose message prints the largest double in full.
CLI::Validator positive_number();

void add_metrics_port(CLI::App& command, std::optional<std::uint16_t>& port);

/// --backend, for commands that read a federation's file.
void add_oracle(CLI::App& command, std::optional<std::string>& oracle);
/// Adds --engine, which becomes one more override. It must be declared after --set.
void add_engine(CLI::App& command, std::vector<std::string>& overrides);
/// The values of --set, and that of --backend as one more.
std::vector<std::string> with_oracle(std::vector<std::string> overrides,
                                     const std::optional<std::string>& oracle);

/// Adds --verbose, which HIPPOCRYPT_VERBOSE=1 sets too.
void add_verbose(CLI::App& command, bool& verbose, const std::string& help);

}  // namespace hippocrypt::cli
