// hippocrypt help: prints the help of a command or a topic.

#include <algorithm>
#include <iostream>

#include "cli/commands/commands.hpp"
#include "cli/support/help.hpp"
#include "cli/support/note_flags.hpp"

namespace hippocrypt::cli {
namespace {

std::string reading_help() {
  CLI::App command;
  notes::ReadOptions options;
  add_note_flags(command, options);
  return "Every command that reads notes takes these flags. Most exports need none of them, and\n"
         "`hippocrypt notes check FILE` shows what was recognised. If a command uses one of these\n"
         "names for something else, the reading flag begins with --notes-, as in --notes-text.\n" +
         flag_list(command, note_flags_heading, true);
}

Status print_help(const CLI::App& program, const std::vector<std::string>& words) {
  if (words.size() == 1 && words.front() == reading_topic) {
    std::cout << reading_help();
    return {};
  }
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
  command.add_option("command", *words,
                     "A command with its subcommand, if any, or the topic `reading`");
  command.footer(
      "Examples:\n  hippocrypt help simulate\n  hippocrypt help eval perplexity\n"
      "  hippocrypt help reading   # the flags for reading notes");
  command.callback([&app, words, &exit_code] { exit_code = conclude(print_help(app, *words)); });
}

}  // namespace hippocrypt::cli
