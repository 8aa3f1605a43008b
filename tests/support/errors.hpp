#pragma once
// What a test expects of a Result that must be an error.

#include <gtest/gtest.h>

#include <initializer_list>
#include <string_view>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Whether `result` is an error with this code whose sentence holds all `parts`.
template <class T>
testing::AssertionResult fails_with(const Result<T>& result, Errc code,
                                    std::initializer_list<std::string_view> parts) {
  if (result) return testing::AssertionFailure() << "there is no error";
  bool fits = result.error().code == code;
  for (const std::string_view part : parts) {
    fits = fits && result.error().detail.find(part) != std::string::npos;
  }
  return testing::AssertionResult{fits} << to_string(result.error());
}

template <class T>
testing::AssertionResult fails_with(const Result<T>& result, Errc code,
                                    std::string_view part = {}) {
  return fails_with(result, code, {part});
}

/// A failure names the caller's line.
template <class T>
void expect_error(const Result<T>& result, Errc code, std::string_view part = {},
                  const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
  const testing::ScopedTrace caller{file, line, part};
  EXPECT_TRUE(fails_with(result, code, part));
}

}  // namespace hippocrypt
