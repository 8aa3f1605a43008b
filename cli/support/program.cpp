#include "cli/support/program.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <iostream>
#include <new>

#include "base/allocation.hpp"
#include "base/notice_stream.hpp"
#include "cli/support/help.hpp"
#include "cli/support/output.hpp"
#include "cli/support/overwrite_guard.hpp"
#include "cli/support/standard_output.hpp"

namespace hippocrypt::cli {
namespace {

/// A closed standard file's number would go to the next file that is opened, a run's metrics say,
/// and what is printed would end up in it. Opened for reading, so that printing still fails.
void keep_standard_files_apart() {
  for (int file = STDIN_FILENO; file <= STDERR_FILENO; ++file) {
    if (::fcntl(file, F_GETFD) < 0 && errno == EBADF) ::open("/dev/null", O_RDONLY);
  }
}

/// The Python wheel starts the programs through its own C library's loader, beside which lie that
/// library's character sets.
void use_bundled_character_sets() {
  std::error_code failure;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", failure).parent_path();
  if (!failure && std::filesystem::is_directory(folder / "gconv", failure)) {
    ::setenv("GCONV_PATH", (folder / "gconv").c_str(), 1);
  }
}

/// Ends the program with one sentence for what nobody has caught, on whichever thread it was
/// thrown.
[[noreturn]] void end_with_a_sentence() {
  const std::exception_ptr exception = std::current_exception();
  if (!exception) std::abort();
  try {
    std::rethrow_exception(exception);
  } catch (const std::bad_alloc&) {
    // Printing could need memory, too.
    std::fprintf(stderr, "error: %s\n", no_memory_text());
    send_error(Errc::limit_exceeded, no_memory_text());
  } catch (const std::exception& error) {
    std::fprintf(stderr, "error: %s\n", error.what());
    send_error(Errc::io, error.what());
  } catch (...) {
    std::abort();
  }
  std::_Exit(exit_failure);
}

/// What the system refused and no command has foreseen.
Error unforeseen(const std::exception& exception) {
  const auto* refused = dynamic_cast<const std::filesystem::filesystem_error*>(&exception);
  if (refused == nullptr) return {Errc::io, exception.what()};
  const std::string path = refused->path1().string();
  return {Errc::io, (path.empty() ? "a path" : path) + ": " + refused->code().message()};
}

/// Lets every command accept --help-all, and lists it where nothing else leads to some flags.
void add_help_all(CLI::App& command) {
  if (command.get_name().empty()) return;  // It is a group of options.
  CLI::Option* flag = command.set_help_all_flag("--help-all", "Print the help with all options");
  if (std::ranges::count(command.get_groups(), more_flags_heading) == 0) flag->group("");
  for (CLI::App* part : command.get_subcommands({})) add_help_all(*part);
}

}  // namespace

void prepare_process() {
  std::set_terminate(end_with_a_sentence);
  keep_standard_files_apart();
  keep_freed_memory();
  use_bundled_character_sets();
  std::signal(SIGPIPE, SIG_IGN);
}

int run_program(CLI::App& app, int argc, const char* const* argv, int& exit_code,
                ImpliedInputs implied) {
  if (argc < 2) {
    std::cout << help_text(app) << std::flush;
    return exit_usage;
  }
  add_help_all(app);
  app.parse_complete_callback([&app, implied] {  // It runs before the command does.
    if (const auto cause = overwritten_input(app, implied)) throw CLI::ValidationError{*cause};
    check_standard_output(app);
  });
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (const auto mistake = usage_error(app, error)) return report_error(std::cerr, *mistake);
    const CLI::App* command = &app;
    while (!command->get_subcommands().empty()) command = command->get_subcommands().front();
    const bool wants_version = error.get_name() == "CallForVersion";
    const bool wants_all = error.get_name() == "CallForAllHelp";
    std::cout << (wants_version ? std::string{error.what()} + '\n'
                                : help_text(*command, wants_all));
  } catch (const std::bad_alloc&) {
    return report_error(std::cerr, {Errc::limit_exceeded, no_memory_text()});
  } catch (const std::exception& exception) {
    return report_error(std::cerr, unforeseen(exception));
  }
  // A full disk must not look like success.
  if (!std::cout.flush() && exit_code == exit_ok && !is_reader_gone())
    return report_error(std::cerr, {Errc::io, "standard output could not be written"});
  return exit_code;
}

}  // namespace hippocrypt::cli
