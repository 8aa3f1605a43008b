#include "cli/support/standard_output.hpp"

#include <algorithm>
#include <iostream>

namespace hippocrypt::cli {
namespace {

/// CLI11 keeps no data for an option, so the rule is a validator that is found by this name.
constexpr const char* standard_output_rule = "standard output";

}  // namespace

void allow_standard_output(CLI::Option* output, Messages messages) {
  const auto prepare = [messages](std::string& value) {
    if (value == "-" && messages == Messages::go_to_standard_error)
      std::cout.rdbuf(std::cerr.rdbuf());
    return std::string{};
  };
  output->check(CLI::Validator{prepare, "", standard_output_rule});
}

void check_standard_output(const CLI::App& program) {
  CLI::App* command = nullptr;
  for (const CLI::App* above = &program; !above->get_subcommands().empty(); above = command)
    command = above->get_subcommands().front();
  CLI::Option* output = command != nullptr ? command->get_option_no_throw("--output") : nullptr;
  if (output == nullptr || std::ranges::count(output->results(), "-") == 0) return;
  try {
    output->get_validator(standard_output_rule);
  } catch (const CLI::OptionNotFound&) {
    throw CLI::ValidationError{
        "this command cannot write to standard output; give --output a path"};
  }
}

}  // namespace hippocrypt::cli
