#pragma once
// Where the tree and the built programs are. CMake defines these in a small source of its own for
// each test program, so that the other objects are the same in every clone, and ccache finds them.

#include <string>
#include <string_view>

namespace test_paths {

extern const char* const source;

// A test program has those that its CMakeLists.txt lists after RUNS.
extern const char* const hippocrypt;
extern const char* const hippocrypt_aggregator;
extern const char* const hippocrypt_server;
extern const char* const hippocrypt_testing;
extern const char* const odd_file_system;
extern const char* const seeded_entropy;

}  // namespace test_paths

/// Returns the full name of a path in the tree. scripts/slow_groups.py reads these calls to learn
/// which files a test uses.
inline std::string in_source(std::string_view path = {}) {
  return std::string{test_paths::source}.append(path.empty() ? "" : "/").append(path);
}
