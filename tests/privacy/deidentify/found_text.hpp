#pragma once
// What is found in a text, for tests to compare.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "clinical/deidentify/engine.hpp"

namespace hippocrypt::privacy {

using testing::ElementsAre;
using testing::IsEmpty;

/// "category:text" of what is found.
inline std::vector<std::string> found(const std::string& text, KnownNames* names = nullptr) {
  const auto finding = find_identifiers(text, names);
  std::vector<std::string> out;
  for (const Span& span : finding.value().spans) {
    out.push_back(std::string{to_string(span.category)} + ":" +
                  text.substr(span.begin, span.size()));
  }
  return out;
}

}  // namespace hippocrypt::privacy
