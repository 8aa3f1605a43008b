#pragma once
// A folder of the test's own, and the built program run in it by the shell.

#include <sys/wait.h>

#include <cstdlib>
#include <filesystem>

#include "tests/cli/outcome.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::cli {

/// `arguments` and redirections are the shell's. `before` stands in front of the program, as
/// "env -u HOME" or "cat notes.jsonl |" may.
inline Outcome run_in_shell(const std::filesystem::path& folder, const std::string& arguments,
                            const std::string& before = {}) {
  const std::string command =
      fmt::format("cd '{}' && {} '{}' >out.txt 2>err.txt {}", folder.string(), before,
                  test_paths::hippocrypt, arguments);
  const int status = std::system(command.c_str());
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, 0, read_bytes(folder / "out.txt"),
          read_bytes(folder / "err.txt")};
}

class ProgramRunner : public FolderTest {
 protected:
  Outcome run(const std::string& arguments) const {
    return run_in_shell(folder(), arguments, "OMP_WAIT_POLICY=passive");
  }
};

}  // namespace hippocrypt::cli
