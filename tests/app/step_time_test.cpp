#include "app/planning/step_time.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::app {
namespace {

TEST(StepTime, WhatEveryStepCostsIsCountedOnce) {
  // A step takes half a second and a millisecond a token.
  EXPECT_NEAR(step_seconds_for(4000, {100, 0.6}, {1000, 1.5}), 4.5, 1e-9);
}

TEST(StepTime, NoisyMeasurementsNeverMakeALargerBatchFaster) {
  EXPECT_DOUBLE_EQ(step_seconds_for(4000, {100, 2}, {1000, 1.5}), 1.5);
}

TEST(StepTime, GrowsAtMostInProportion) {
  EXPECT_NEAR(step_seconds_for(4000, {900, 0.1}, {1000, 1.5}), 6, 1e-9);
  EXPECT_NEAR(step_seconds_for(4000, {1000, 1.4}, {1000, 1.5}), 6, 1e-9);
}

}  // namespace
}  // namespace hippocrypt::app
