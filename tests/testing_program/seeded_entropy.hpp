#pragma once
// A test program that includes this needs RUNS seeded_entropy.

#include <cstdlib>

#include "tests/support/paths.hpp"

namespace hippocrypt::testing_program {

/// While it lives, the programs that a test starts draw the same noise and keys in every run.
class SeededEntropy {
 public:
  SeededEntropy() {
    ::setenv("LD_PRELOAD", test_paths::seeded_entropy, 1);
    // The address sanitizer would refuse a library that is loaded before its own.
    ::setenv("ASAN_OPTIONS", "verify_asan_link_order=0", 0);
  }
  ~SeededEntropy() { ::unsetenv("LD_PRELOAD"); }
  SeededEntropy(const SeededEntropy&) = delete;
  SeededEntropy& operator=(const SeededEntropy&) = delete;
};

}  // namespace hippocrypt::testing_program
