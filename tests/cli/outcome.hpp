#pragma once
// How a run of the program ended and what it printed, and what tests expect of it.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>
#include <vector>

#include "cli/support/app_names.hpp"
#include "hippocrypt/result.hpp"
#include "tests/app/folder_test.hpp"

namespace hippocrypt::cli {

struct Outcome {
  int exit_code = -1;
  int signal = 0;  ///< what killed it; SIGALRM: it took more than a minute
  std::string out;
  std::string err;
};

using app::succeeded;
/// The same for a run of the program, whose exit code must be 0.
inline Outcome succeeded(Outcome outcome, const char* file = __builtin_FILE(),
                         int line = __builtin_LINE()) {
  if (outcome.exit_code == 0) return outcome;
  throw std::runtime_error{fmt::format("{}:{}: exit code {}\n{}{}", file, line, outcome.exit_code,
                                       outcome.out, outcome.err)};
}

/// The document on the standard output of a run that must succeed.
inline json printed_json(Outcome outcome, const char* file = __builtin_FILE(),
                         int line = __builtin_LINE()) {
  return json::parse(succeeded(std::move(outcome), file, line).out);
}

/// Expects this exit code, and all of `parts` on standard error.
inline void expect_failure(const Outcome& outcome, int exit_code, const Words& parts) {
  EXPECT_EQ(outcome.exit_code, exit_code) << outcome.err;
  EXPECT_TRUE(contains_all(outcome.err, parts));
}

}  // namespace hippocrypt::cli
