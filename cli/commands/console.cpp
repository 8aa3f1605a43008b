// hippocrypt console: a page on which runs are started, followed and tried.

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <iostream>

#include "base/file.hpp"
#include "cli/commands/commands.hpp"
#include "cli/console/console.hpp"
#include "cli/support/output.hpp"

namespace hippocrypt::cli {
namespace {

struct ConsoleFlags {
  ConsoleOptions options;
  std::string runs = "runs";
  std::string certificate, key, password_file;
};

constexpr std::size_t most_password_bytes = 4096;

/// The file's first line.
Result<std::string> password_in(const std::string& file) {
  HIPPOCRYPT_TRY(std::string password, read_text_file(file, most_password_bytes));
  password.resize(std::min(password.find_first_of("\r\n"), password.size()));
  constexpr std::size_t fewest = 8;
  if (password.size() >= fewest) return password;
  return Error{Errc::invalid_config,
               file + ": the password in its first line is too short; use at least 8 characters"};
}

Status serve(const ConsoleFlags& flags) {
  ConsoleOptions options = flags.options;
  options.runs = flags.runs;
  if (!flags.certificate.empty()) {
    options.tls = net::HttpServerOptions::Tls{flags.certificate, flags.key};
  }
  if (!flags.password_file.empty()) {
    HIPPOCRYPT_TRY(options.password, password_in(flags.password_file));
    options.password_file = flags.password_file;
  }
  ::setenv("OMP_WAIT_POLICY", "passive", 0);  // for the trainings that it starts
  sigset_t ends;
  sigemptyset(&ends);
  sigaddset(&ends, SIGINT);
  sigaddset(&ends, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &ends, nullptr);  // of all threads, for they come later
  HIPPOCRYPT_TRY(const auto console, Console::start(options));
  std::cout << "console: " << console->link() << std::endl;
  std::cerr << "open the link in a browser on this machine; Ctrl-C ends the console, and training "
               "runs continue\n";
  int signal = 0;
  ::sigwait(&ends, &signal);
  return {};
}

}  // namespace

void add_console(CLI::App& app, int& exit_code) {
  CLI::App& command = *app.add_subcommand(
      "console", "Train, use models and take part in a study in a local web page");
  auto& flags = set_work<ConsoleFlags>(command, serve, exit_code);
  add_defaulted(command, "--runs", flags.runs, "Folder that holds the runs");
  command.add_option("--port", flags.options.port,
                     "Port to listen on; 0 picks a free port; default: 8470 if it is free");
  command.add_flag("--control", flags.options.may_control,
                   "Allow the page to stop or delete any run of a real federation, and password "
                   "users to change a study");
  add_defaulted(command, "--address", flags.options.address,
                "Address of this machine to listen on");
  auto* certificate =
      command.add_option("--certificate", flags.certificate,
                         "TLS certificate (PEM), needed for access from other machines");
  auto* key = command.add_option("--key", flags.key, "Private key of the TLS certificate (PEM)");
  certificate->needs(key);
  key->needs(certificate);
  command.add_option(
      "--password-file", flags.password_file,
      "File that holds a login password, which replaces the token in the printed link");
  add_repeatable(command, "--allow", flags.options.allowed,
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
