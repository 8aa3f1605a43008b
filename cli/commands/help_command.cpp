// hippocrypt help: prints the help of a command.

#include <algorithm>
#include <iostream>

#include "cli/commands/commands.hpp"
#include "cli/support/help.hpp"

namespace hippocrypt::cli {
namespace {

Status print_help(const CLI::App& program, const std::vector<std::string>& words) {
  const CLI::App* command = &program;
  for (const std::string& word : words) {
    const auto parts = subcommands_of(*command);
    const auto part = std::find_if(parts.begin(), parts.end(),
                                   [&](const CLI::App* one) { return one->get_name() == word; });
    if (part == parts.end()) return unknown_command(*command, word);
    command = *part;
  }
  std::cout << help_text(*command);
  return {};
}

}  // namespace

void add_help(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand("help", "Show the options and examples of a command");
  const auto words = std::make_shared<std::vector<std::string>>();
  command.add_option("command", *words, "A command and, if it has any, one of its subcommands");
  command.footer("Examples:\n  hippocrypt help simulate\n  hippocrypt help eval perplexity");
  command.callback([&app, words, &exit_code] { exit_code = conclude(print_help(app, *words)); });
}

}  // namespace hippocrypt::cli
