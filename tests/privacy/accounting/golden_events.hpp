#pragma once
// The mechanisms that rows of the reference tables describe.

#include "privacy/accounting/rdp_accountant.hpp"
#include "tests/privacy/golden.hpp"

namespace hippocrypt::privacy {

inline SampledGaussian golden_event(const GoldenRow& row) {
  return {number(row, "q"), number(row, "sigma"), static_cast<std::uint64_t>(number(row, "steps"))};
}

inline std::vector<SampledGaussian> golden_schedule(const GoldenRow& row) {
  std::vector<SampledGaussian> events;
  for (const std::string& segment : split_csv(row.at("segments(q:sigma:steps;...)"), ';')) {
    const auto parts = split_csv(segment, ':');
    EXPECT_EQ(parts.size(), 3U);
    events.push_back({std::stod(parts.at(0)), std::stod(parts.at(1)), std::stoull(parts.at(2))});
  }
  return events;
}

}  // namespace hippocrypt::privacy
