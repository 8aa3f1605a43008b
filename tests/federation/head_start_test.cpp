// The first adapter of a run with a head.

#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "model/core/encoder_family.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"
#include "tests/app/folder_test.hpp"
#include "tests/model/files/head_fixture.hpp"

namespace hippocrypt::federation {
namespace {

class HeadStartTest : public app::FolderTest {
 protected:
  HeadStartTest() {
    config.task = {.type = "extraction", .kinds = {"dose", "drug"}};
    config.head = {.layer = 2, .rounds = config.run.rounds};
  }

  Hash256 fingerprint(const model::ModelConfig& of) const {
    return adapter_fingerprint(config.adapter.mode, make_initial_adapter(config, of).value(), of);
  }

  const model::ModelConfig shape = model::open_config(model::tiny_encoder_folders()[0]).value();
  FederationConfig config;
};

TEST_F(HeadStartTest, PartiesAgreeWhetherTheyHoldTheWholeModelOrItsFirstLayers) {
  EXPECT_TRUE(make_initial_adapter(config, shape)->shapes().empty());
  ++config.run.rounds;
  config.adapter.blocks = "last:1";
  EXPECT_EQ(make_initial_adapter(config, shape)->first_block(), 1U);
  const Hash256 of_whole = fingerprint(shape);
  EXPECT_EQ(fingerprint(model::first_layers(shape, 2).value()), of_whole);
  config.head.layer = 3;
  EXPECT_NE(fingerprint(shape), of_whole);
}

TEST_F(HeadStartTest, TheDefaultTargetsAreAllMatricesOfEveryFamily) {
  for (const std::string& base : model::tiny_encoder_folders()) {
    const auto encoder = model::open_config(base).value();
    EXPECT_EQ(adapter_targets({}, encoder).value(), model::all_lora_targets(encoder->modules()));
  }
}

TEST_F(HeadStartTest, AStartGivesItsLoraAndTheOutputsOfTheSameName) {
  model::LoraAdapter start = model::sample_head_adapters(shape)[1];
  ASSERT_TRUE(model::save_lora_adapter(start, "", folder()));
  config.adapter.start = folder();
  config.adapter.start_hash = start_hash_of(start);
  const auto first = app::succeeded(make_initial_adapter(config, shape));
  EXPECT_NE(first.at(1, 5).b(0, 0), 0);
  EXPECT_EQ(first.head()(1, 0), 0);
  EXPECT_TRUE(std::ranges::equal(first.head().row(3), start.head().row(1)));
  EXPECT_FALSE(continued_values(folder(), first, AdapterMode::lora, shape));

  start.head()(0, 0) += 1;
  ASSERT_TRUE(model::save_lora_adapter(start, "", folder()));
  EXPECT_FALSE(make_initial_adapter(config, shape));
}

}  // namespace
}  // namespace hippocrypt::federation
