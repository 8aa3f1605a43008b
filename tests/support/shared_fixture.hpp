#pragma once
// Files that many tests need are built once for each run of scripts/test, which empties the folder
// HIPPOCRYPT_TEST_FIXTURES. Without that variable, every test builds its own.

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <functional>
#include <string>

namespace hippocrypt::test_support {

/// Returns the place of the shared fixture or cache `name`, or an empty path if nothing is shared.
inline std::filesystem::path shared_fixture_path(const std::string& name) {
  const char* const root = std::getenv("HIPPOCRYPT_TEST_FIXTURES");
  if (root == nullptr) return {};
  std::filesystem::create_directories(root);
  return std::filesystem::path{root} / name;
}

/// Fills `folder` with a copy of the fixture `name`, or by calling `build` if there is none yet.
inline void copy_or_build_fixture(const std::string& name, const std::filesystem::path& folder,
                                  const std::function<void()>& build) {
  namespace fs = std::filesystem;
  const fs::path shared = shared_fixture_path(name);
  if (!shared.empty() && fs::exists(shared)) {
    return fs::copy(shared, folder, fs::copy_options::recursive);
  }
  build();
  if (shared.empty()) return;
  const fs::path partial = shared.string() + '.' + std::to_string(::getpid());
  fs::copy(folder, partial, fs::copy_options::recursive);
  std::error_code another_test_was_first;
  fs::rename(partial, shared, another_test_was_first);
}

}  // namespace hippocrypt::test_support
