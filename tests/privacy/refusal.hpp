#pragma once
// What a test expects of a Result that must be an error.

#include <initializer_list>
#include <string_view>

#include <gtest/gtest.h>

#include "base/result.hpp"

namespace hippocrypt::privacy {

/// Whether `result` is an error of `code` whose sentence holds all `parts`.
template <class T>
testing::AssertionResult is_refusal(const Result<T>& result, Errc code,
                                    std::initializer_list<std::string_view> parts = {}) {
  if (result.has_value()) return testing::AssertionFailure() << "nothing was refused";
  bool is_it = result.error().code == code;
  for (const std::string_view part : parts) {
    is_it = is_it && result.error().detail.find(part) != std::string::npos;
  }
  return testing::AssertionResult{is_it} << to_string(result.error());
}

}  // namespace hippocrypt::privacy
