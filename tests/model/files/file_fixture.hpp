#pragma once
// Files for a test, the published reference files, and what is expected of errors.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/file.hpp"
#include "model/files/json.hpp"
#include "tests/support/errors.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::model {

struct TemporaryFolder : test_support::TemporaryFolder {
  std::filesystem::path operator/(std::string_view name) const { return path() / name; }
};

inline void write_text(const std::filesystem::path& path, std::string_view text) {
  std::ofstream out{path, std::ios::binary};
  out << text;
  out.close();
  ASSERT_TRUE(out.good()) << path.string();
}

inline void write_bytes(const std::filesystem::path& path, ByteView bytes) {
  write_text(path, {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

inline std::string text_in(const std::filesystem::path& path) {
  return read_text_file(path, std::size_t{4} << 20).value();
}

inline Json json_in(const std::filesystem::path& path) {
  return parse_json(text_in(path), path.string()).value();
}

/// Gives some keys of the file's object other values.
inline void update_json(const std::filesystem::path& path, const Json& changes) {
  Json json = json_in(path);
  json.update(changes);
  write_text(path, json_text(json));
}

inline std::filesystem::path reference_path(std::string_view name) {
  return std::filesystem::path{in_source("../shared/models/reference")} / name;
}

}  // namespace hippocrypt::model

/// Skips the test when a reference file is not there; in CI its absence is a failure.
#define HIPPOCRYPT_NEED_REFERENCE(path)                                       \
  do {                                                                        \
    if (!std::filesystem::exists(path)) {                                     \
      const char* in_ci = std::getenv("CI");                                  \
      if (in_ci != nullptr && std::string_view{in_ci} == "true") {            \
        FAIL() << (path).string() << " is needed in CI";                      \
      }                                                                       \
      GTEST_SKIP() << (path).string() << " is not there; nothing to compare"; \
    }                                                                         \
  } while (false)
