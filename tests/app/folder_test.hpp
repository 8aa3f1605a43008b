#pragma once
// A test with a folder of its own, and expectations about texts.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::app {

using nlohmann::json;
using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

inline testing::AssertionResult contains_all(const std::string& text, const Words& parts) {
  for (const std::string& part : parts) {
    if (contains(text, part)) continue;
    return testing::AssertionFailure() << part << "\nis not in\n" << text;
  }
  return testing::AssertionSuccess();
}

/// The value of a step that the test cannot do without. An error ends the test as a failed ASSERT
/// does, and names the caller's line.
template <class T>
T succeeded(Result<T> result, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
  if (result) return std::move(result).value();
  throw std::runtime_error{fmt::format("{}:{}: {}", file, line, to_string(result.error()))};
}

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

}  // namespace hippocrypt::app
