#include "inference/serve/joint_passes.hpp"

#include <gtest/gtest.h>

#include <future>

#include "model/training/pretrain.hpp"
#include "tests/support/recording_backend.hpp"

namespace hippocrypt::app::joint_passes_test {

TEST(JointPassesTest, WaitingRequestsShareEveryProductAndGetTheirOwnLogits) {
  const auto shape = model::ModelConfig::create({.vocab = 16,
                                                 .hidden = 8,
                                                 .blocks = 1,
                                                 .heads = 2,
                                                 .kv_heads = 1,
                                                 .head_dim = 4,
                                                 .ffn = 12,
                                                 .max_context = 8})
                         .value();
  const model::Model tiny = model::initial_model(shape, 1, 0.2);
  test_support::RecordingBackend backend{tiny.base};
  const model::Decoder decoder{shape, tiny.client, backend, nullptr, 8};
  const auto logits_of = [&shape](auto& passes, const std::vector<std::uint32_t>& prompt) {
    auto cache = model::KvCache::create(shape, 8, 1 << 20).value();
    const model::Continuation next{&cache, prompt};
    return passes.advance({&next, 1}).value();
  };

  const std::vector<std::vector<std::uint32_t>> prompts{{1, 2}, {3}, {4, 5, 6}};
  ModelTurns turns;
  JointPasses joint{decoder, shape->vocab, turns};
  std::vector<std::future<Matrix>> answers(prompts.size());
  {
    const ModelTurns::Turn busy{turns};  // Nobody begins before all have their place.
    for (std::size_t i = 0; i < prompts.size(); ++i) {
      const auto ask = [&, i](std::unique_ptr<ModelTurns::Turn> turn) {
        turn->wait();
        return logits_of(joint, prompts[i]);
      };
      answers[i] = std::async(std::launch::async, ask, std::make_unique<ModelTurns::Turn>(turns));
    }
  }
  for (const auto& answer : answers) answer.wait();
  EXPECT_EQ(backend.seen, decltype(backend.seen)(model::linear_group_count, {0, 6}));
  for (std::size_t i = 0; i < prompts.size(); ++i)
    EXPECT_NEAR(answers[i].get()(7, 0), logits_of(decoder, prompts[i])(7, 0), 1e-4);
}

}  // namespace hippocrypt::app::joint_passes_test
