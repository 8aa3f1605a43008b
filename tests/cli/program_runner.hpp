#pragma once
// A folder of the test's own, and the built program run in it by the shell.

#include <sys/wait.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/cli/outcome.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::cli {

inline std::string read_bytes(const std::filesystem::path& path) {
  std::ostringstream text;
  text << std::ifstream{path, std::ios::binary}.rdbuf();
  return text.str();
}

/// Makes the folders that are missing.
inline void write_bytes(const std::filesystem::path& path, const std::string& bytes) {
  std::filesystem::create_directories(path.parent_path());
  std::ofstream file{path, std::ios::binary};
  file << bytes;
  ASSERT_TRUE(file.flush().good()) << path;
}

/// `arguments` and redirections are the shell's. `before` stands in front of the program, as
/// "env -u HOME" or "cat notes.jsonl |" may.
inline Outcome run_in_shell(const std::filesystem::path& folder, const std::string& arguments,
                            const std::string& before = {}) {
  const std::string command = fmt::format("cd '{}' && {} '{}' >out.txt 2>err.txt {}",
                                          folder.string(), before, HIPPOCRYPT_PROGRAM, arguments);
  const int status = std::system(command.c_str());
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, 0, read_bytes(folder / "out.txt"),
          read_bytes(folder / "err.txt")};
}

class FolderTest : public testing::Test {
 protected:
  const std::filesystem::path& folder() const { return folder_.path(); }
  std::string read(const std::filesystem::path& name) const { return read_bytes(folder() / name); }
  void write(const std::filesystem::path& name, const std::string& text) const {
    write_bytes(folder() / name, text);
  }

 private:
  test_support::TemporaryFolder folder_;
};

class ProgramRunner : public FolderTest {
 protected:
  Outcome run(const std::string& arguments) const {
    return run_in_shell(folder(), arguments, "OMP_WAIT_POLICY=passive");
  }
};

}  // namespace hippocrypt::cli
