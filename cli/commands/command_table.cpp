#include "cli/commands/command_table.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "app/common/interrupt.hpp"
#include "app/common/shipped_files.hpp"
#include "cli/commands/commands.hpp"
#include "cli/support/exit_codes.hpp"
#include "cli/support/program.hpp"
#include "cli/support/version.hpp"

namespace hippocrypt::cli {
namespace {

using AddCommand = void (*)(CLI::App& app, int& exit_code);
constexpr AddCommand commands[] = {add_demo,      add_console,   add_init,
                                   add_simulate,  add_compare,   add_budget,
                                   add_notes,     add_synth,     add_train_tokenizer,
                                   add_pretrain,  add_model,     add_adapter,
                                   add_merge,     add_generate,  add_eval,
                                   add_extract,   add_train,     add_cipher,
                                   add_attack,    add_embed,     add_deidentify,
                                   add_audit,     add_ledger,    add_plan,
                                   add_runs,      add_stop,      add_report,
                                   add_provision, add_preflight, add_join,
                                   add_config,    add_completion};

/// Lets the inputs of all commands name what ships with the program.
void accept_shipped(CLI::App& app) {
  constexpr std::array inputs = {"--model", "model", "--data", "--notes", "notes", "input"};
  for (CLI::Option* option : app.get_options()) {
    const std::string name = option->get_name();
    if (name == "config") {
      option->transform(own_or_example);
    } else if (std::find(inputs.begin(), inputs.end(), name) != inputs.end()) {
      option->transform(own_or_shipped);
    }
  }
  for (CLI::App* command : app.get_subcommands({})) accept_shipped(*command);
}

// The command that was being parsed, for a hint that fits.
std::string name_of(const CLI::App& app) {
  for (const CLI::App* chosen : app.get_subcommands()) return "hippocrypt " + chosen->get_name();
  return "hippocrypt";
}

}  // namespace

int run_command(int argc, const char* const* argv) {
  // A service: `systemctl reload` may come at once.
  if (argc > 1 && std::string_view{argv[1]} == "join") install_reload_handler();
  prepare_process();
  CLI::App app{
      "Hospitals fine-tune a language model together. The model's server sees only ciphertexts, "
      "the aggregator only sums, and every hospital keeps its notes, keys and privacy ledger."};
  app.name("hippocrypt");
  app.set_version_flag("--version", [] { return version_text(); });
  app.footer(
      "Help on a command: hippocrypt COMMAND --help\n"
      "Exit codes: 0 done, 1 failed, 2 wrong command line or configuration, 3 privacy budget\n"
      "spent, 4 damaged ledger or file, 130 interrupted.");
  app.require_subcommand(1);
  int exit_code = exit_ok;
  for (const AddCommand add : commands) add(app, exit_code);
  accept_shipped(app);
  return run_program(app, argc, argv, exit_code, name_of);
}

}  // namespace hippocrypt::cli
