#include "federation/client/state/step_allowance.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/support/tiny_federation.hpp"

namespace hippocrypt::federation {
namespace {

TEST(StepAllowance, ARunThatGoesFarBackRepeatsOnlyItsLastSteps) {
  const test_support::TinyFederation tiny{"allowance_back"};
  std::ofstream{tiny.folder() / "allowance.state"}
      << R"({"version": 1, "next_step": 10, "repeats_left": 2})";
  const auto reopened = [&] { return StepAllowance::open(tiny.folder(), false).value(); };
  EXPECT_EQ(reopened().forfeited_from(3), 5U);
  for (const std::uint64_t step : {8U, 9U, 10U}) ASSERT_TRUE(reopened().take(step));
  EXPECT_EQ(reopened().forfeited_from(10), 1U);
  EXPECT_EQ(reopened().forfeited_from(11), 0U);
}

TEST(StepAllowance, ADamagedFileGivesNoNewAllowance) {
  const test_support::TinyFederation tiny{"allowance_damaged"};
  for (const char* text : {"", R"({"version": 1, "next_step": -1, "repeats_left": 2})",
                           R"({"version": 1, "next_step": 1, "repeats_left": 3})"}) {
    std::ofstream{tiny.folder() / "allowance.state"} << text;
    EXPECT_EQ(StepAllowance::open(tiny.folder(), false).error().code, Errc::malformed) << text;
  }
}

}  // namespace
}  // namespace hippocrypt::federation
