#include "federation/client/state/best_model.hpp"

#include <gtest/gtest.h>

#include <limits>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::federation {
namespace {

class BestModelTest : public testing::Test {
 protected:
  BestModelTest() {
    config_.privacy.noise_multiplier = 0;
    config_.run.steps_per_round = 3;
    config_.evaluation.every = 1;
    config_.evaluation.patience = 2;
    record_.hospitals.resize(2);
    record_.hospitals[0].name = "a";
    record_.hospitals[1].name = "b";
  }

  BestModel stored() const { return BestModel::read(folder_.path(), 3).value(); }
  BestModel opened() const {
    return BestModel::open(config_, folder_.path(), 1).value().value_or(stored());
  }
  /// The adapter of each round has the round as its only value.
  static void measure(BestModel& best, const char* hospital, std::uint32_t round, double loss) {
    EXPECT_TRUE(best.take({hospital, round, loss, {static_cast<float>(round)}}, 2));
  }
  static void measure_both(BestModel& best, std::uint32_t round, double loss) {
    for (const char* hospital : {"a", "b"}) measure(best, hospital, round, loss);
  }

  test_support::TemporaryFolder folder_;
  FederationConfig config_;
  RunRecord record_;
};

TEST_F(BestModelTest, AnAdapterCountsOnceEveryHospitalHasMeasuredIt) {
  BestModel best = opened();
  measure_both(best, 0, 0.1);
  measure(best, "a", 1, 1);
  measure(best, "b", 2, 0.5);
  EXPECT_EQ(best.round(), 0U);
  EXPECT_FALSE(best.choose(std::numeric_limits<double>::infinity(), record_));
  measure(best, "b", 1, 3);

  EXPECT_EQ(stored().values(), std::vector<float>{1});
  EXPECT_FALSE(stored().choose(2, record_)) << "the last adapter is as good";
  EXPECT_TRUE(stored().choose(2.1, record_));
  EXPECT_EQ(record_.kept_round, 1U);
  EXPECT_EQ(record_.hospitals[1].loss_after, 3);
}

TEST_F(BestModelTest, RoundsAfterTheEndOfPatienceDoNotCount) {
  BestModel best = opened();
  measure_both(best, 1, 2);
  measure_both(best, 2, 3);
  EXPECT_FALSE(best.has_enough());
  measure_both(best, 3, 3);
  EXPECT_TRUE(best.has_enough());
  measure_both(best, 4, 1);
  EXPECT_TRUE(best.choose(1, record_));
  EXPECT_EQ(record_.kept_round, 1U);
}

TEST_F(BestModelTest, ExactLossesNeverChooseAPrivateModel) {
  config_.privacy.noise_multiplier = 1;
  EXPECT_FALSE(BestModel::open(config_, folder_.path(), 1).value().has_value());
}

}  // namespace
}  // namespace hippocrypt::federation
