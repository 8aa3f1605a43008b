#pragma once
// A tiny federation as a user has it: a folder with a model, notes and a TOML, and the built
// program run in it. The program is a child process, so that a crash is seen as the signal that it
// was.

#include <unistd.h>

#include "tests/cli/program_runner.hpp"
#include "tests/support/scoped_variable.hpp"
#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::cli {

Words concat(Words first, const Words& second);
/// "--set" in front of each of `settings`.
Words overriding(const Words& settings);
/// How many lines of `text` hold every one of `parts`.
std::size_t lines_with(const std::string& text, const Words& parts);

/// Runs SQL on a ledger as somebody would who wants to change the account.
void change_ledger(const std::filesystem::path& path, const std::string& sql);

/// A child that runs the program in `folder`. Standard output goes to out.txt there.
class RunningProgram {
 public:
  RunningProgram(const std::filesystem::path& folder, const Words& arguments);
  ~RunningProgram();
  RunningProgram(const RunningProgram&) = delete;
  RunningProgram& operator=(const RunningProgram&) = delete;

  /// Reads standard error until a line holds `part`; false when it ends before.
  bool wait_for_line(const std::string& part);
  /// False when it ends before it catches Ctrl-C.
  bool wait_for_interrupt_handler() const;
  void interrupt() const;
  /// kill -9 of the child and its group.
  void kill() const;
  /// Reads standard error to its end and waits.
  Outcome wait();
  /// Whether any process of the child's group is left.
  bool group_is_gone() const;

 private:
  bool read_more();

  std::filesystem::path folder_;
  pid_t pid_ = -1;
  int err_pipe_ = -1;
  bool waited_ = false;
  std::string err_;
};

class SimulateProgramTest : public testing::Test {
 protected:
  void SetUp() override {
    // Accounts of patients stay in the test's folder.
    ::setenv("HIPPOCRYPT_HOME", home().c_str(), 1);
    write_config();
  }

  static std::string unique_name() {
    const auto* info = testing::UnitTest::GetInstance()->current_test_info();
    return std::string{info->name()} + "_" + std::to_string(::getpid());
  }

  /// federation.toml from tiny_.config, with `more` at the end.
  void write_config(const std::string& more = {}) const;
  /// Runs the program in the folder.
  Outcome run(const Words& arguments, const Words& more = {}) const;
  /// simulate federation.toml --runs out, and `more`.
  Outcome simulate(const Words& more = {}) const;
  /// simulate() with the fast oracle.
  Outcome simulate_plain(const Words& more = {}) const;
  /// The arguments that train with the exact plain oracle: at the first hospital, unless `more`
  /// names one.
  static Words training(const Words& more = {});
  Outcome train(const Words& more = {}) const { return run(training(more)); }
  /// The arguments of 100,000 rounds, with tiles for everybody at once so that no lot overflows in
  /// so many.
  static Words long_run(const std::string& oracle);

  /// Expects a clean refusal: this exit code, nothing on standard output and, as the last line on
  /// standard error, the only "error: " line with all of `parts`.
  static void expect_refused(const Outcome& outcome, int exit_code, const Words& parts);
  /// Expects a refusal by simulate() before any work: exit code 2 and no run folder.
  void expect_config_error(const Words& more, const Words& parts) const;

  std::filesystem::path folder() const { return tiny_.folder(); }
  /// The ledger home.
  std::filesystem::path home() const { return folder() / "home"; }
  std::filesystem::path notes_of(std::size_t hospital) const {
    return tiny_.config.hospitals[hospital].notes;
  }
  /// The one run in out/.
  std::filesystem::path run_folder() const { return folder() / "out" / "tiny"; }

  test_support::TinyFederation tiny_{unique_name()};
};

}  // namespace hippocrypt::cli
