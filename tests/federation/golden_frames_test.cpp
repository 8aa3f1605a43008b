#include <gtest/gtest.h>

#include "tests/federation/sample_messages.hpp"
#include "tests/support/golden_frames.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::federation {
namespace {

TEST(GoldenFramesTest, EveryMessageHasItsBytes) {
  test_support::expect_golden_frames(in_source("tests/federation/golden"), test::sample_frames(),
                                     16, 0xffff);
}

}  // namespace
}  // namespace hippocrypt::federation
