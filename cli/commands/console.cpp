// hippocrypt console: a page on which runs are started, followed and tried.

#include "cli/console/console.hpp"
#include "cli/commands/commands.hpp"

namespace hippocrypt::cli {

void add_console(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "console", "Train, use models and take part in a study in a local web page");
  auto& flags = set_work<ConsoleOptions>(command, serve_console, exit_code);
  add_defaulted(command, "--runs", flags.runs, "Folder that holds the runs");
  command.add_option("--port", flags.port,
                     "Port to listen on; 0 picks a free port; default: 8470 if it is free");
  command.add_flag("--control", flags.may_control,
                   "Allow the page to stop or delete any run of a real federation, and password "
                   "users to change a study");
  add_defaulted(command, "--address", flags.address, "Address of this machine to listen on");
  auto* certificate =
      command.add_option("--certificate", flags.certificate,
                         "TLS certificate (PEM), needed for access from other machines");
  auto* key = command.add_option("--key", flags.key, "Private key of the TLS certificate (PEM)");
  certificate->needs(key);
  key->needs(certificate);
  command.add_option(
      "--password-file", flags.password_file,
      "File that holds a login password, which replaces the token in the printed link");
  add_repeatable(command, "--allow", flags.allowed,
                 "Additional folder of notes or models that password users and uploaded "
                 "configurations may read; repeatable")
      ->check(CLI::ExistingDirectory);
  command.footer(
      "The console writes configurations to the current folder, uploads to notes/, runs to "
      "runs/ and tables to results/.\n"
      "Example:\n"
      "  hippocrypt console");
}

}  // namespace hippocrypt::cli
