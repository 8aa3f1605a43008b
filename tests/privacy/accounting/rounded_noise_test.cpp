// The noise multiplier that parties agree on is that of the full search, whatever the cache holds.

#include <cmath>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/local_cache.hpp"
#include "privacy/accounting/calibration.hpp"
#include "tests/support/scoped_variable.hpp"

namespace hippocrypt::privacy {
namespace {

CachedValue cached_noise_of(const NoiseTarget& target) {
  return {"noise",
          fmt::format("{} {} {} {} {}", target.epsilon, target.delta, target.sampling_rate,
                      target.steps, target.replaces),
          std::chrono::hours{1}};
}

TEST(RoundedNoise, IsTheSameOnEveryMachine) {
  const test_support::TemporaryCache cache;
  // Release 0.6.0 gave the first three too, and 192.5912 and 22.5209 for the others.
  const std::pair<NoiseTarget, double> recorded[] = {{{8, 1e-5, 1, 32}, 3.3955},
                                                     {{8, 1e-4, 0.25, 50}, 1.2077},
                                                     {{8, 1e-5, 0.04, 6}, 0.4666},
                                                     {{0.5, 1e-5, 0.5, 3000}, 192.5906},
                                                     {{1, 1e-4, 0.5, 50, true}, 22.5208}};
  for (const auto& [target, noise] : recorded) {
    EXPECT_EQ(rounded_noise_multiplier(target).value(), noise);
  }
}

TEST(RoundedNoise, NoValueInTheCacheChangesIt) {
  const test_support::TemporaryCache cache;
  NoiseTarget target{2, 1e-5, 0.5, 100};
  for (const double error : {0.0, -1e-4, 1e-4, 5e-5, -5.0, -1e3, 1e300, std::nan("")}) {
    ++target.steps;  // The process remembers its answers.
    const double noise =
        std::ceil(noise_multiplier_for(target, Accountant::smaller).value() * 1e4) / 1e4;
    cached_noise_of(target).store(noise + error);
    EXPECT_EQ(rounded_noise_multiplier(target).value(), noise) << error;
    EXPECT_EQ(cached_noise_of(target).load<double>(), noise) << error;
  }
}

}  // namespace
}  // namespace hippocrypt::privacy
