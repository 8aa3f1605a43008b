#pragma once
// Environment variables for a test and the programs that it starts.

#include <cstdlib>
#include <optional>
#include <string>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::test_support {

class ScopedVariable {
 public:
  ScopedVariable(const char* name, const char* value) : name_{name} {
    if (const char* const before = std::getenv(name)) before_ = before;
    ::setenv(name, value, 1);
  }
  ~ScopedVariable() { before_ ? ::setenv(name_, before_->c_str(), 1) : ::unsetenv(name_); }
  ScopedVariable(const ScopedVariable&) = delete;
  ScopedVariable& operator=(const ScopedVariable&) = delete;

 private:
  const char* name_;
  std::optional<std::string> before_;
};

/// Tests see what users see, unless they check the lines of --verbose.
struct VerboseOutput {
  ScopedVariable variable{"HIPPOCRYPT_VERBOSE", "1"};
};

struct TemporaryCache {
  TemporaryFolder folder;
  ScopedVariable variable{"HIPPOCRYPT_CACHE", folder.path().c_str()};
};

}  // namespace hippocrypt::test_support
