#include "cli/support/version.hpp"

#include "base/cpu.hpp"

namespace hippocrypt::cli {

std::string version_line() {
  // Both macros come from CMake; the commit is empty in a tree without git.
  const std::string commit = HIPPOCRYPT_COMMIT;
  std::string text = std::string{"hippocrypt "} + HIPPOCRYPT_VERSION;
  if (!commit.empty()) text += " (commit " + commit + ")";
  return text;
}

std::string version_text() {
  return version_line() + "\nprocessor " + cpu_name() + ", kernels " + to_string(simd_level());
}

}  // namespace hippocrypt::cli
