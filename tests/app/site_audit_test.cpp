// What the blind server sees of real training steps, through the real trainer and encrypted oracle.

#include "app/audit/site_audit.hpp"

#include <gtest/gtest.h>

#include "app/audit/round_time.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/tiny_heads.hpp"

namespace hippocrypt::app {
namespace {

class SiteAuditTest : public testing::Test {
 protected:
  SiteAuditTest() { tiny_.config.encryption.oracle = federation::OracleKind::encrypted; }

  privacy::audit::CheckResult bytes(SentTiles tiles) {
    const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
    const auto steps = observe_steps(options, 10, tiles, {}).value();
    EXPECT_EQ(steps.size(), 10U);
    std::size_t smallest = SIZE_MAX, largest = 0;
    for (const auto& step : steps) {
      smallest = std::min(smallest, step.lot);
      largest = std::max(largest, step.lot);
      EXPECT_GT(step.seconds, 0);
      EXPECT_GT(step.messages, 0U);
    }
    EXPECT_LT(smallest, largest);  // or there would be nothing to follow
    SeededSequence sequence{1, "permutations"};
    return privacy::audit::check_server_view(steps, sequence, 1000).front();
  }

  test_support::TinyFederation tiny_{"site_audit"};
  test_support::TemporaryFolder scratch_;
};

TEST_F(SiteAuditTest, EveryStepSendsTheSameBytes) {
  const auto result = bytes(SentTiles::constant);
  EXPECT_EQ(result.p_value, 1.0) << result.finding;
}

TEST_F(SiteAuditTest, TilesThatFollowTheLotAreCaught) {
  const auto result = bytes(SentTiles::follow_the_lot);
  EXPECT_EQ(result.name, "server bytes");
  EXPECT_EQ(result.p_value, 0.0) << result.finding;
}

TEST_F(SiteAuditTest, RoundsThatFollowTheirBatchesAreCaught) {
  tiny_.config.model.path = std::filesystem::path{in_source("data/model")};
  tiny_.config.privacy.sampling_rate = 1;
  const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
  const auto result = check_round_time(options, open_local_steps(options).value()).value();
  EXPECT_EQ(result.p_value, 0.0) << result.finding;
}

TEST_F(SiteAuditTest, APlainOracleHasNoServerToSee) {
  tiny_.config.encryption.oracle = federation::OracleKind::plain_fp32;
  const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
  EXPECT_EQ(observe_steps(options, 3, SentTiles::constant, {}).error().code, Errc::unsupported);
}

TEST_F(SiteAuditTest, ASplitModelWithTheCheckedScaleSendsTheSameBytes) {
  tiny_.config.encryption.oracle = federation::OracleKind::automatic;
  tiny_.config.encryption.server_blocks = 1;
  tiny_.config.encryption.scale = federation::ScaleKind::checked;
  EXPECT_EQ(bytes(SentTiles::constant).p_value, 1.0);
}

TEST_F(SiteAuditTest, SpilledStepsFromHiddenStatesSendTheSameBytes) {
  tiny_.config.adapter.blocks = "last:1";
  tiny_.config.privacy.patients = 30;
  tiny_.config.training.hidden_states = federation::StateKeeping::keep;
  tiny_.config.training.activation_mib = 0;
  EXPECT_EQ(bytes(SentTiles::constant).p_value, 1.0);
}

TEST_F(SiteAuditTest, AnEncoderSendsTheSameBytesInBothPhasesAndAPrivateBoundIsCaught) {
  test_support::use_encoder(tiny_);
  tiny_.config.head.layer = 1;
  tiny_.config.encryption.train_tiles = 3;
  const SiteAuditOptions options{tiny_.config, 0, scratch_.path()};
  EXPECT_EQ(check_feature_traffic(options).value().p_value, 1.0);
  EXPECT_EQ(check_feature_traffic(options, SentTiles::follow_the_lot).value().p_value, 0.0);
  EXPECT_EQ(bytes(SentTiles::constant).p_value, 1.0);
}

}  // namespace
}  // namespace hippocrypt::app
