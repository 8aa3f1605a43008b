#include <gtest/gtest.h>

#include "model/inference/many_prompts.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/training/pretrain.hpp"

namespace hippocrypt::model {
namespace common_beginning_test {

using Prompts = std::vector<std::vector<std::uint32_t>>;

/// Counts the tokens that go through the model.
class TokenCounter final : public LinearOracle {
 public:
  explicit TokenCounter(const BaseWeights& weights) : inner_{weights} {}
  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override {
    if (site == LinearSite{0, LinearGroup::qkv}) tokens += x.cols();
    return inner_.forward(site, x);
  }
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override {
    return inner_.backward(site, dy);
  }
  std::size_t tokens = 0;

 private:
  PlainFp32Oracle inner_;
};

/// Returns the answers and the number of tokens that were computed.
std::pair<Prompts, std::size_t> answer(const Prompts& prompts, bool shares,
                                       std::function<std::size_t(std::size_t)> answer_tokens = {},
                                       std::size_t chunk_tokens = 0) {
  const auto config = ModelConfig::create({.vocab = 30,
                                           .hidden = 16,
                                           .blocks = 2,
                                           .heads = 2,
                                           .kv_heads = 1,
                                           .ffn = 24,
                                           .max_context = 32})
                          .value();
  const Model model = initial_model(config, 1, 0.5);
  TokenCounter oracle{model.base};
  const Decoder decoder{config, model.client, oracle, nullptr, 32};
  const ManyPromptsOptions options{
      .generation = {.sampling = SamplingConfig::create({}).value(), .max_tokens = 6},
      .side_by_side = 2,
      .has_server = !shares,
      .answer_tokens = std::move(answer_tokens),
      .chunk_tokens = chunk_tokens};
  Prompts answers(prompts.size());
  EXPECT_TRUE(
      answer_prompts(decoder, config, prompts, options, [&](std::size_t i, GeneratedSequence own) {
        answers[i] = std::move(own.tokens);
        return true;
      }));
  return {answers, oracle.tokens};
}

TEST(CommonBeginningTest, IsComputedOnceAndChangesNoAnswer) {
  const std::vector<std::pair<Prompts, std::size_t>> saved{
      {{{1, 2, 3, 4, 5}, {1, 2, 3, 9}, {1, 2, 3, 4, 7, 8}}, 6},
      {{{1, 2, 3}, {1, 2, 3}}, 2},  // The last token of each is needed for its logits.
      {{{1, 2, 3}, {1}}, 0},
      {{{1, 2}, {2, 2}}, 0},
      {{}, 0}};
  for (const auto& [prompts, tokens] : saved) {
    const auto shared = answer(prompts, true), apart = answer(prompts, false);
    EXPECT_EQ(shared.first, apart.first);
    EXPECT_EQ(apart.second - shared.second, tokens);
  }
}

TEST(PromptChunkTest, ChangesNoAnswerAndComputesNoTokenTwice) {
  const Prompts prompts{{1, 2, 3, 4, 5, 6, 7, 8, 9}, {1, 9}, {1, 2, 3, 4, 7, 8}, {1, 5, 5, 2}};
  for (const std::size_t chunk : {1U, 2U, 5U, 100U})
    EXPECT_EQ(answer(prompts, true, {}, chunk), answer(prompts, true)) << chunk;
}

TEST(AnswerLimitTest, FollowsFromTheOwnPromptAlone) {
  const auto twice = [](std::size_t prompt) { return 2 * prompt; };
  const Prompts together = answer({{1, 2}, {3, 4, 5, 6, 7}}, true, twice).first;
  EXPECT_EQ(together[0].size(), 4U);
  EXPECT_EQ(together[1].size(), 10U);
  EXPECT_EQ(answer({{1, 2}}, true, twice).first[0], together[0]);
}

}  // namespace common_beginning_test
}  // namespace hippocrypt::model
