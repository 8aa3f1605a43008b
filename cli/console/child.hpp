#pragma once
// Internal to cli/console: another process of this program.

#include <sys/types.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/descriptor.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// How this process was started, without its arguments: the program, behind its own loader where it
/// came with one.
std::vector<std::string> own_command();
/// Returns the same for another program that is installed beside this one.
std::vector<std::string> sibling_command(const std::string& program);

/// A command whose output is read. It is killed with this object.
class OwnProcess {
 public:
  /// Errors: io.
  static Result<OwnProcess> start(const std::vector<std::string>& arguments,
                                  const std::string& input);
  OwnProcess(OwnProcess&& other) noexcept;
  OwnProcess& operator=(OwnProcess&&) = delete;
  ~OwnProcess();

  /// What it has printed since the last call; empty once there will be nothing more. Nothing where
  /// a moment has passed without a byte, so that the caller may look whether it is still wanted.
  std::optional<std::string> read();
  /// Waits for its end. Errors: what the program says in its error line.
  Status finish();
  /// Returns the warnings that it has printed.
  std::vector<std::string> warnings() const;

 private:
  OwnProcess(pid_t process, std::unique_ptr<Descriptor> output, std::unique_ptr<Descriptor> errors)
      : process_{process}, output_{std::move(output)}, errors_{std::move(errors)} {}

  pid_t process_;  ///< 0: it has ended and was waited for
  std::unique_ptr<Descriptor> output_, errors_;
};

/// Starts a command that outlives this process and writes all that it says to `log`, which it
/// keeps locked until it ends. Errors: io, unavailable (the log is locked).
Result<pid_t> start_apart(const std::vector<std::string>& arguments,
                          const std::filesystem::path& log,
                          const std::vector<std::string>& program = own_command());

/// The exit code of a process that start_apart() has started, once it has ended.
std::optional<int> ended(pid_t process);

/// The program's error line in what it has said, with the code that goes with its exit code.
Error error_in(const std::string& said, int exit_code);

}  // namespace hippocrypt::cli
