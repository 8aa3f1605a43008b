#include "federation/client/training/drift_correction.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::federation {
namespace {

TEST(DriftCorrectionTest, WithoutAPartAtTheHospitalNothingChanges) {
  for (const AggregationConfig& config :
       {AggregationConfig{.strategy = StrategyKind::fedadam, .proximal = 1},
        AggregationConfig{.strategy = StrategyKind::fedprox, .proximal = 0}}) {
    const DriftCorrection site{config};
    EXPECT_FALSE(site.wants_anchor());
    std::vector<float> gradient{0.3F, -0.0F};
    site.correct(std::vector<float>{5, 5}, gradient);
    EXPECT_EQ(gradient, (std::vector<float>{0.3F, -0.0F}));
  }
}

TEST(DriftCorrectionTest, FedProxPullsToItsAnchor) {
  DriftCorrection site{{.strategy = StrategyKind::fedprox, .proximal = 0.5}};
  ASSERT_TRUE(site.wants_anchor());
  site.set_anchor({1, 2});
  std::vector<float> gradient{0, 1};
  site.correct(std::vector<float>{3, 2}, gradient);
  EXPECT_EQ(gradient, (std::vector<float>{1, 1}));
}

}  // namespace
}  // namespace hippocrypt::federation
