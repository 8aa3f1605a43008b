#include <gtest/gtest.h>

#include "federation/client/backend/run_model.hpp"
#include "model/files/foreign_model.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::federation {

TEST(WeightsSetting, ARunThatBeganWithTheHashOfTheFilesKeepsItOnlyForTheSameFiles) {
  FederationConfig config;
  config.model.path = in_source("tests/model/files/reference/smollm3");
  const Hash256 weights{1};
  const Setting now = weights_setting(config, weights, {});
  const Setting earlier =
      weights_setting(config, model::hash_model_files(config.model.path).value(), {});
  ASSERT_NE(now, earlier);
  EXPECT_EQ(weights_setting(config, weights, {earlier}), earlier);
  EXPECT_EQ(weights_setting(config, weights, {now}), now);
  config.model.path = in_source("tests/model/files/reference/granite");
  EXPECT_EQ(weights_setting(config, weights, {earlier}), now);
}

}  // namespace hippocrypt::federation
