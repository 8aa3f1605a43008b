#include "cli/support/flags.hpp"

#include <cstdlib>
#include <iostream>
#include <string_view>

#include "cli/support/output.hpp"

namespace hippocrypt::cli {

ExitCode conclude(const Status& status) {
  return status ? exit_ok : report_error(std::cerr, status.error());
}

ExitCode conclude(const Result<bool>& has_passed) {
  if (!has_passed) return report_error(std::cerr, has_passed.error());
  return *has_passed ? exit_ok : exit_failure;
}

CLI::App& add_group(CLI::App& app, const char* name, const char* help) {
  return *app.add_subcommand(name, help)->require_subcommand(1);
}

void add_choice(CLI::App& command, const char* name, std::string& value, const char* help,
                const std::vector<std::string>& words) {
  add_defaulted(command, name, value, help)->check(CLI::IsMember(words));
}

CLI::Validator positive_number() {
  const auto complaint = [](const std::string& value) {
    return CLI::PositiveNumber(value).empty() ? "" : "must be a number above 0, not " + value;
  };
  return {complaint, CLI::PositiveNumber.get_description()};
}

void add_metrics_port(CLI::App& command, std::optional<std::uint16_t>& port) {
  command.add_option(
      "--metrics-port", port,
      "Serve metrics for Prometheus at http://127.0.0.1:PORT/metrics; 0 picks a free port");
}

void add_oracle(CLI::App& command, std::optional<std::string>& oracle) {
  command.add_option(
      "--backend", oracle,
      "Compute backend for the frozen base model: plain-int8 or plain-fp32 (local), encrypted (a "
      "blind server), auto (local, unless a blind server is much faster), or encrypted-lwe (a "
      "slower encryption scheme, for comparison); default: the configuration's");
}

void add_engine(CLI::App& command, std::vector<std::string>& overrides) {
  command
      .add_option_function<std::string>(
          "--engine",
          [&overrides](const std::string& name) { overrides.push_back("engine.type=" + name); },
          "What computes gradients: the built-in transformer, or PyTorch, which can use GPUs; "
          "default: the configuration's")
      ->check(CLI::IsMember({"builtin", "torch"}));
}

std::vector<std::string> with_oracle(std::vector<std::string> overrides,
                                     const std::optional<std::string>& oracle) {
  if (oracle) overrides.push_back("encryption.oracle=\"" + *oracle + "\"");
  return overrides;
}

void add_verbose(CLI::App& command, bool& verbose, const std::string& help) {
  const char* const variable = std::getenv("HIPPOCRYPT_VERBOSE");
  verbose = variable != nullptr && std::string_view{variable} == "1";
  command.add_flag_callback(
      "--verbose", [&verbose] { verbose = true; }, help);
}

}  // namespace hippocrypt::cli
