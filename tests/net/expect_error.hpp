#pragma once
// That a call has failed, and how.

#include <gtest/gtest.h>

#include <string>

#include "base/result.hpp"

namespace hippocrypt::net {

/// With this code, and a sentence that has this part.
template <class T>
void expect_error(const Result<T>& result, Errc code, const std::string& part = "") {
  SCOPED_TRACE(std::string{to_string(code)} + ": " + part);
  ASSERT_FALSE(result.has_value());
  EXPECT_EQ(result.error().code, code) << result.error().detail;
  EXPECT_NE(result.error().detail.find(part), std::string::npos) << result.error().detail;
}

}  // namespace hippocrypt::net
