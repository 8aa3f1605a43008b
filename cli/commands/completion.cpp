// hippocrypt completion: the completion of commands and flags for shells, made from what the
// program itself reads.

#include <iostream>
#include <memory>
#include <string>

#include "app/common/shipped_files.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/help.hpp"

namespace hippocrypt::cli {
namespace {

void add_words(const CLI::App& command, std::string& words) {
  if (command.get_option_no_throw("config") != nullptr) {
    if (const auto examples = list_examples()) {
      for (const Example& example : *examples) words += ' ' + example.name;
    }
  }
  for (const CLI::Option* option : all_options_of(command)) {
    for (const std::string& name : option->get_lnames()) words += " --" + name;
  }
  const CLI::App& parent = command.get_name() == "help" ? *command.get_parent() : command;
  for (const CLI::App* part : subcommands_of(parent)) words += ' ' + part->get_name();
  if (&parent != &command) words.append(" ").append(reading_topic);
}

/// A line `[command]="words"` for the command and each one below it.
void add_lines(const CLI::App& command, std::string& lines) {
  std::string words;
  add_words(command, words);
  lines += "  [\"" + full_name(command) + "\"]=\"" + words.substr(1) + "\"\n";
  for (const CLI::App* part : subcommands_of(command)) add_lines(*part, lines);
}

/// Offers files where nothing else fits.
constexpr const char* bash_function = R"bash(
_hippocrypt() {
  local here=${COMP_WORDS[COMP_CWORD]} command=hippocrypt word hidden=-
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    [[ $word != -* && -v "_hippocrypt_words[$command $word]" ]] && command+=" $word"
  done
  [[ $here == -* ]] && hidden=" "
  local words=${_hippocrypt_words[$command]}
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$here" | grep -v "^$hidden")
}
complete -o default -F _hippocrypt hippocrypt
)bash";

}  // namespace

void add_completion(CLI::App& app, int& /*exit_code*/) {
  CLI::App& command =
      *app.add_subcommand("completion", "Print a tab-completion script for the shell");
  const auto shell = std::make_shared<std::string>();
  add_required(command, "shell", *shell,
               "Shell to complete for; zsh reads the script too, after bashcompinit")
      ->check(CLI::IsMember({"bash"}));
  command.footer("Example:\n  source <(hippocrypt completion bash)");
  command.callback([&app, shell] {  // the option writes to `shell`
    std::string lines;
    add_lines(app, lines);
    std::cout << "declare -A _hippocrypt_words=(\n" << lines << ')' << bash_function;
  });
}

}  // namespace hippocrypt::cli
