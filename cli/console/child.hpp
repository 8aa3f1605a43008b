#pragma once
// Internal to cli/console: another process of this program.

#include <sys/types.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/descriptor.hpp"
#include "cli/console/json_fields.hpp"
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
  /// Waits for its end. Errors: the one that it has sent.
  Status finish();
  /// Returns the list of {code, level, text} that it has sent.
  Json notices() const;

 private:
  OwnProcess(pid_t process, std::unique_ptr<Descriptor> output, std::unique_ptr<Descriptor> notices)
      : process_{process}, output_{std::move(output)}, notices_{std::move(notices)} {}

  pid_t process_;  ///< 0: it has ended and was waited for
  std::unique_ptr<Descriptor> output_, notices_;
};

/// Starts a command that outlives this process and writes all that it says to `log`, which it
/// keeps locked until it ends. Errors: io, unavailable (the log is locked).
Result<pid_t> start_apart(const std::vector<std::string>& arguments,
                          const std::filesystem::path& log,
                          const std::vector<std::string>& program = own_command());

/// The exit code of a process that start_apart() has started, once it has ended.
std::optional<int> ended(pid_t process);

/// Returns the file beside `log` in which such a process leaves its notices and its error.
inline std::filesystem::path notices_file(const std::filesystem::path& log) {
  return log.string() + ".notices";
}
/// Returns the text of that error; empty if there is none.
std::string failure_beside(const std::filesystem::path& log);
/// Returns the cause to show for a process that has failed without sending an error.
std::string silent_failure(int exit_code);

/// Returns the last line of a file that may be long.
std::string last_line_of(const std::filesystem::path& log);

}  // namespace hippocrypt::cli
