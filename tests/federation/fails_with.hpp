#pragma once
// What a test expects of a Result that must be an error.

#include <gtest/gtest.h>

#include <string_view>

#include "base/result.hpp"

namespace hippocrypt::federation {

/// Whether `result` is an error with this code whose sentence holds `part`.
template <class T>
testing::AssertionResult fails_with(const Result<T>& result, Errc code,
                                    std::string_view part = {}) {
  if (result) return testing::AssertionFailure() << "there is no error";
  const Error& error = result.error();
  const bool fits = error.code == code && error.detail.find(part) != std::string::npos;
  return testing::AssertionResult{fits} << to_string(error);
}

}  // namespace hippocrypt::federation
