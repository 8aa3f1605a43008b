// Explains a mistake on the command line, and suggests the command or flag that was meant.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "app/settings/other_names.hpp"
#include "app/settings/suggest.hpp"
#include "cli/support/app_names.hpp"
#include "cli/support/help.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::cli {
namespace {

/// Each row has words that users may try as a flag, and the flag that does what they mean.
constexpr std::pair<std::string_view, std::string_view> flag_synonyms[] = {
    {"oracle", "backend"}, {"continue", "from-adapter"},
    {"blocks", "layers"},  {"home-blocks", "local-layers"},
    {"line", "bandwidth"}, {"site", "server"},
    {"hospital", "name"}};

Error mistake_in(const CLI::App& command, const std::string& cause, const std::string& meant = {}) {
  const std::string advice = meant.empty() ? "; see" : ", did you mean '" + meant + "'? See";
  return {Errc::invalid_config, fmt::format("{}{} {} --help", cause, advice, full_name(command))};
}

/// Returns the word of `known` that `word` misspells or abbreviates, or "".
std::string meant_word(const std::string& word, const std::vector<std::string>& known) {
  std::string meant = nearest(word, known);
  if (!meant.empty() || word.size() < 3) return meant;
  const auto longer = std::find_if(known.begin(), known.end(),
                                   [&](const std::string& name) { return name.starts_with(word); });
  return longer == known.end() ? "" : *longer;
}

std::vector<std::string> subcommand_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* part : subcommands_of(command)) names.push_back(part->get_name());
  return names;
}

Error unknown_flag(const CLI::App& command, const std::string& argument) {
  const std::string flag = argument.substr(0, argument.find('='));
  std::vector<std::string> known;
  for (const CLI::Option* option : all_options_of(command)) {
    known.insert(known.end(), option->get_lnames().begin(), option->get_lnames().end());
  }
  const std::string name = flag.substr(flag.find_first_not_of('-'));
  const std::string advice = advice_on_other_name(name);
  if (!advice.empty() && std::ranges::count(known, "set") > 0) {
    return mistake_in(command, fmt::format("unknown flag '{}'; {}{}", flag, advice,
                                           advice.starts_with("use ") ? " (--set KEY=VALUE)" : ""));
  }
  if (name == "rules")
    return mistake_in(command, "unknown flag '--rules'; leave it out, since a run finds its own");
  const std::string synonym{notes::look_up_word<flag_synonyms>(name)};
  const std::string meant =
      std::ranges::contains(known, synonym) ? synonym : meant_word(name, known);
  return mistake_in(command, "unknown flag '" + flag + "'", meant.empty() ? "" : "--" + meant);
}

bool looks_like_flag(const std::string& word) {
  const std::size_t name = word.find_first_not_of('-');
  return name > 0 && name < word.size() &&
         std::isalpha(static_cast<unsigned char>(word[name])) != 0;
}

/// Returns a mistyped command that a positional argument has taken, if there is one.
std::optional<std::string> mistyped_command(const CLI::App& program) {
  for (const CLI::Option* option : program.get_options()) {
    if (!option->get_positional() || option->results().empty()) continue;
    const std::string& word = option->results().front();
    if (!meant_word(word, subcommand_names(program)).empty()) return word;
  }
  return std::nullopt;
}

}  // namespace

Error unknown_command(const CLI::App& parent, const std::string& word) {
  if (parent.get_name() == "model" && word == "smooth") {
    return mistake_in(parent,
                      "`model smooth` has been removed; use the model as it is, or write "
                      "it as a folder with `model convert`");
  }
  std::string meant = meant_word(word, subcommand_names(parent));
  for (const CLI::App* command : subcommands_of(parent)) {
    for (const std::string& name : subcommand_names(*command)) {
      if (meant.empty() && name == word) meant = command->get_name() + ' ' + name;
    }
  }
  return mistake_in(parent, "unknown command '" + word + "'", meant);
}

std::optional<Error> usage_error(const CLI::App& program, const CLI::ParseError& error) {
  // An unknown word comes first: it is the cause where CLI11 misses a command or a required flag.
  const std::vector<std::string> unknown = program.remaining();
  const std::vector<std::string> commands = subcommand_names(program);
  if (!commands.empty() && !unknown.empty() && !unknown.front().starts_with('-')) {
    return unknown_command(program, mistyped_command(program).value_or(unknown.front()));
  }
  const bool has_failed = error.get_exit_code() != 0;
  const auto flags_end = std::find(unknown.begin(), unknown.end(), "--");
  const auto flag = std::find_if(unknown.begin(), flags_end, looks_like_flag);
  if (has_failed && flag != flags_end) return unknown_flag(program, *flag);
  const std::vector<CLI::App*> chosen = program.get_subcommands();
  if (!chosen.empty()) return usage_error(*chosen.front(), error);
  if (!has_failed) return std::nullopt;
  if (!commands.empty() && program.get_parent() != nullptr) {
    return mistake_in(program, "a command is missing: add " + word_list(commands, "or"));
  }
  const bool has_extras = error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError);
  if (has_extras && !unknown.empty() && unknown.front() != "--") {
    return mistake_in(program, "unexpected argument '" + unknown.front() + "'");
  }
  return mistake_in(program, error.what());
}

}  // namespace hippocrypt::cli
