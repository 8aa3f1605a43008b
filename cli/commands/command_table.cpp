#include "cli/commands/command_table.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "app/common/interrupt.hpp"
#include "app/common/shipped_files.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/model_flags.hpp"
#include "cli/console/worker/worker.hpp"
#include "cli/python/python_worker.hpp"
#include "cli/support/exit_codes.hpp"
#include "cli/support/help.hpp"
#include "cli/support/program.hpp"
#include "cli/support/version.hpp"

namespace hippocrypt::cli {
namespace {

/// Registers a command under a heading of `hippocrypt --help`, which keeps the table's order.
struct Command {
  const char* group;
  void (*add)(CLI::App& app, int& exit_code);
};

constexpr Command commands[] = {{"Simulate a federation", add_init},
                                {"Simulate a federation", add_plan},
                                {"Simulate a federation", add_simulate},
                                {"Simulate a federation", add_compare},
                                {"Run a real one", add_study},
                                {"Run a real one", add_join},
                                {"Run a real one", add_generate},
                                {"Inspect the privacy budget", add_budget},
                                {"Inspect the privacy budget", add_audit},
                                {"Inspect the privacy budget", add_console},
                                {"More training", add_train},
                                {"More training", add_rehearse},
                                {"More training", add_demo},
                                {"Inference", add_extract},
                                {"Inference", add_classify},
                                {"Inference", add_review},
                                {"Inference", add_eval},
                                {"Inference", add_serve},
                                {"Runs", add_runs},
                                {"Runs", add_report},
                                {"Runs", add_stop},
                                {"Runs", add_finish},
                                {"Privacy", add_ledger},
                                {"Privacy", add_withdraw},
                                {"Deployment", add_preflight},
                                {"Deployment", add_provision},
                                {"Data", add_notes},
                                {"Data", add_synth},
                                {"Data", add_deidentify},
                                {"Models", add_model},
                                {"Models", add_adapter},
                                {"Models", add_merge},
                                {"Help", add_config},
                                {"Help", add_help},
                                {"Help", add_completion},
                                {"Research", add_pretrain},
                                {"Research", add_train_tokenizer},
                                {"Research", add_embed},
                                {"Research", add_cipher},
                                {"Research", add_attack}};

constexpr const char* program_description =
    "Fine-tune a language model across hospitals without sharing their text. Each hospital trains "
    "a LoRA adapter with DP-SGD, and records the privacy budget (epsilon) that it spends. The "
    "first ten commands cover the main uses.";

constexpr const char* program_footer =
    "Exit codes: 0 success, 1 failure, 2 invalid command line or configuration, 3 privacy budget "
    "exhausted, 4 damaged ledger or file, 130 interrupted.\n"
    "Examples:\n"
    "  hippocrypt simulate fine_tune    # three hospitals fine-tune a toy model\n"
    "  hippocrypt budget fine_tune      # the epsilon that this run has spent\n"
    "  hippocrypt init                  # a configuration for your own notes\n"
    "  hippocrypt study create NAME     # an invitation to a real federation\n"
    "  hippocrypt help generate         # the options of a command";

/// Lets the inputs of all commands name what ships with the program.
void accept_shipped(CLI::App& app) {
  constexpr std::array inputs = {"--model", "model", "--data",       "--notes",
                                 "notes",   "input", "--label-file", "--names"};
  for (CLI::Option* option : app.get_options()) {
    const std::string name = option->get_name();
    if (name == "config" && app.get_name() != "train") {  // It looks for a run of that name first.
      option->transform(own_or_example);
    } else if (std::find(inputs.begin(), inputs.end(), name) != inputs.end()) {
      option->transform(own_or_shipped);
    }
  }
  for (CLI::App* command : app.get_subcommands({})) accept_shipped(*command);
}

/// Leaves the flags of `init` that the main jobs do not need to --help-all.
void shorten_init_help(CLI::App& init) {
  constexpr std::array main_flags{"--output",      "--notes",    "--hospital",   "--model",
                                  "--epsilon",     "--patients", "--practice",   "--task",
                                  "--instruction", "--examples", "--internal",   "--terms",
                                  "--names",       "--effort",   "--start",      "--backend",
                                  "--activated",   "--help",     "--hospitals",  "--partition-by",
                                  "--dirichlet",   "--epochs",   "--batch-size", "--learning-rate"};
  for (CLI::Option* option : init.get_options()) {
    if (option->get_group().empty() || option->get_group() == note_flags_heading) continue;
    if (std::ranges::count(main_flags, option->get_name()) == 0) option->group(more_flags_heading);
  }
}

}  // namespace

int run_command(int argc, const char* const* argv) {
  // A service: `systemctl reload` may come at once.
  if (argc > 1 && std::string_view{argv[1]} == "join") install_reload_handler();
  prepare_process();
  if (argc > 2 && std::string_view{argv[1]} == worker_command) {
    return conclude(run_console_worker(argv[2], argc > 3 ? argv[3] : ""));
  }
  if (argc > 1 && argv[1] == python_worker_command) return run_python_worker(argc - 1, argv + 1);
  CLI::App app{program_description, "hippocrypt"};
  app.set_version_flag("--version", [] { return version_text(); });
  app.require_subcommand(1);
  int exit_code = exit_ok;
  for (const Command& command : commands) {
    command.add(app, exit_code);
    app.get_subcommands({}).back()->group(command.group);
  }
  app.footer(program_footer);  // last, because a new command inherits its parent's footer
  accept_shipped(app);
  shorten_init_help(*app.get_subcommand("init"));
  return run_program(app, argc, argv, exit_code, implied_model_inputs);
}

}  // namespace hippocrypt::cli
