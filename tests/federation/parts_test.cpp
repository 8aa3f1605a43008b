// What the trainable parts of a run say about its stages, its phases and its bytes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "federation/adapter/adapter_factory.hpp"
#include "federation/optimizer/adapter_optimizer.hpp"
#include "model/files/open_weights.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::federation {
namespace {

using testing::ElementsAre;

class PartsTest : public testing::Test {
 protected:
  PartsTest() { config_.run = {.rounds = 24, .steps_per_round = 2}; }

  void add_head_with_words(std::uint32_t rounds) {
    config_.head = {.layer = 2, .rounds = rounds, .learning_rate = 4, .selection_rounds = 16};
    config_.task = {.type = "classification", .labels = {"aspirin", "insulin"}};
    config_.task.matching = task::newest_matching;
    config_.task.selected_words = true;
  }
  static model::ModelConfig shape_of(const char* folder) {
    return model::open_config(in_source(folder)).value();
  }
  std::vector<std::uint64_t> first_steps() const {
    const TrainingPhases phases{config_};
    std::vector<std::uint64_t> firsts;
    for (const Phase& phase : phases.all()) firsts.push_back(phase.first_step);
    return firsts;
  }

  FederationConfig config_;
};

TEST_F(PartsTest, LoraAloneStoresNothingAndPassesItsLayers) {
  config_.adapter.blocks = "last:2";
  const Parts parts{config_};
  EXPECT_EQ(parts.stages().size(), 1U);
  EXPECT_EQ(parts.last_stage().steps, 48U);
  EXPECT_EQ(parts.adapted_layers(6), 2U);
  EXPECT_EQ(parts.stored_bytes(100, shape_of("data/model")), 0U);
  EXPECT_FALSE(parts.passes_notes_ahead());
  config_.adapter.invocation_tokens = {"7"};
  EXPECT_TRUE(parts.passes_notes_ahead());
}

TEST_F(PartsTest, WordsAreSelectedBeforeTheHeadWhichStaysFixedBesideLora) {
  add_head_with_words(20);
  EXPECT_THAT(first_steps(), ElementsAre(0, 32, 40));
  const TrainingPhases phases{config_};
  EXPECT_TRUE(phases.at(31).fills_table);
  EXPECT_EQ(phases.at(31).turn, 15U);
  EXPECT_GT(phases.at(32).companion_values, 0U);
  EXPECT_TRUE(phases.at(40).passes_model());
  EXPECT_FALSE(phases.at(40).trains_head);
}

TEST_F(PartsTest, AHeadAloneHasNoStageThroughTheModelAndNoAnswersAtFirst) {
  add_head_with_words(24);
  const Parts parts{config_};
  EXPECT_FALSE(parts.model_stage());
  EXPECT_EQ(parts.adapted_layers(6), 0U);
  EXPECT_STREQ(parts.last_stage().rate_key, "head.learning_rate");
  EXPECT_FALSE(parts.readout().answers_untrained);
}

TEST_F(PartsTest, ASelectorJoinsEveryPhaseThatHasAGradient) {
  config_.head = {.rounds = 16, .learning_rate = 4, .output_tokens = 8};
  config_.adapter.sentence_selector = true;
  EXPECT_THAT(first_steps(), ElementsAre(0, 4, 10, 32));
  const TrainingPhases phases{config_};
  for (const Phase& phase : phases.all()) EXPECT_NE(phase.trains_head, phase.fills_table);
}

TEST_F(PartsTest, AStepChangesOnlyTheValuesOfItsPhase) {
  config_.head = {.rounds = 16, .learning_rate = 4, .output_tokens = 8};
  const model::ModelConfig shape = shape_of("data/model");
  model::LoraAdapter adapter = make_initial_adapter(config_, shape).value();
  AdapterOptimizer optimizer = AdapterOptimizer::create(config_, adapter, 1).value();
  const std::vector<float> start = gather_values(adapter, optimizer.phases().trainable(), shape);
  for (const std::uint64_t step : {0U, 4U, 32U}) {
    std::vector<float> values = start;
    optimizer.step(step, std::vector<float>(optimizer.gradient_size(step), 1), values);
    std::size_t changed = 0;
    for (std::size_t i = 0; i < start.size(); ++i) changed += values[i] != start[i] ? 1U : 0U;
    EXPECT_EQ(changed, optimizer.gradient_size(step)) << step;
  }
}

}  // namespace
}  // namespace hippocrypt::federation
