#include <gtest/gtest.h>

#include "app/compare/statistics.hpp"
#include "base/random.hpp"

namespace hippocrypt::app::compare {
namespace {

// Hours of sleep that two drugs gave ten people (Student 1908, "The probable error of a mean").
const std::vector<double> first_drug{0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0.0, 2.0};
const std::vector<double> second_drug{1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4};

/// The share of comparisons that report a difference. Seeds matter much more than arms, and the
/// differences between arms have a spread of 1.
double share_reported(std::size_t arms, std::size_t seeds, double difference) {
  constexpr int tries = 2000;
  SeededSequence random{1, "comparisons"};
  int reported = 0;
  for (int i = 0; i < tries; ++i) {
    std::vector<std::vector<double>> values(arms);
    for (std::size_t seed = 0; seed < seeds; ++seed) {
      const double common = 10 * random.normal();
      for (auto& arm : values) arm.push_back(common + random.normal() / std::sqrt(2));
      values.back().back() += difference;
    }
    const auto tests = against_first(values);
    if (std::any_of(tests.begin(), tests.end(), [](auto& test) { return test.differs(); }))
      ++reported;
  }
  return static_cast<double>(reported) / tries;
}

TEST(CompareStatistics, StudentsExampleHasItsKnownFigures) {
  const PairedTest test = against_first({first_drug, second_drug}).front();
  EXPECT_NEAR(test.difference.mean, 1.58, 1e-12);
  EXPECT_NEAR(test.difference.margin, 0.8798858, 1e-6);
  EXPECT_NEAR(test.p, 0.002833, 1e-6);
  EXPECT_NEAR(test.detectable, 1.418, 1e-3);
  const auto two = against_first({first_drug, first_drug, second_drug});
  EXPECT_EQ(two[0].p, 1);
  EXPECT_DOUBLE_EQ(two[1].p, 2 * test.p);
}

TEST(CompareStatistics, EqualArmsDifferOnceInTwentyHoweverManyTheyAre) {
  EXPECT_NEAR(share_reported(2, 3, 0), 0.05, 0.015);
  EXPECT_LT(share_reported(6, 5, 0), 0.065);
}

TEST(CompareStatistics, ThirteenSeedsFindOneSpreadNineTimesInTen) {
  EXPECT_NEAR(share_reported(2, 13, 1), 0.91, 0.025);
}

TEST(CompareStatistics, TheSameDifferenceTwiceProvesNothing) {
  EXPECT_EQ(against_first({{0.25, 0.30}, {0.30, 0.35}}).front().p, 0.5);
}

}  // namespace

}  // namespace hippocrypt::app::compare
