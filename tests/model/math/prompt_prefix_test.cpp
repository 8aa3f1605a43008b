#include <gtest/gtest.h>

#include "math_support.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/transformer.hpp"

namespace hippocrypt::model {
namespace {

/// The parameter says whether the model has a sliding window, which is shorter than the prefix.
class PromptPrefixTest : public ::testing::TestWithParam<bool> {
 protected:
  /// Computes the prefix in two stages, as training on kept hidden states does.
  Batch continuing_batch() const {
    Batch batch = tiny_batch();
    const PromptPrefix lower = transformer_.extend_prefix({tokens_}, &adapter_, 1).value();
    batch.prefix = std::make_shared<const PromptPrefix>(
        transformer_.extend_prefix(lower, &adapter_, 2).value());
    return batch;
  }

  std::vector<std::uint32_t> tokens_{3, 8, 5, 1, 6};
  Model model_ = tiny_model(config_of(GetParam() ? tiny_gemma_literal() : tiny_literal()));
  LoraAdapter adapter_ = tiny_adapter(model_.config, all_targets);
  Fixture<float> parts_{model_};
  Transformer transformer_{parts_.config, parts_.client, parts_.oracle};
};

TEST_P(PromptPrefixTest, GivesTheLogitsOfWholePrompts) {
  const Batch batch = continuing_batch();
  Batch whole;
  for (const SequenceSpan& span : batch.sequences) {
    std::vector<std::uint32_t> tokens = tokens_;
    for (std::size_t t = 0; t < span.count; ++t) tokens.push_back(batch.tokens[span.begin + t]);
    append_sequence(whole, tokens, 1);
  }
  const Matrix found = transformer_.logits(batch, &adapter_, LogitPositions::last).value();
  const Matrix expected = transformer_.logits(whole, &adapter_, LogitPositions::last).value();
  for (std::size_t i = 0; i < expected.size(); ++i)
    EXPECT_NEAR(found.values()[i], expected.values()[i], 1e-4);
}

TEST_P(PromptPrefixTest, IsAConstantOfTheGradient) {
  const Batch batch = continuing_batch();
  const Step step = transformer_.forward_backward(batch, adapter_, Trainable::both).value();
  std::vector<float> gradient(trainable_count(model_.config, adapter_.config(), Trainable::both));
  unit_gradient<float>(step.tape, batch.sequences, gradient);

  Fixture<Complex> parts{model_};
  const TransformerT<Complex> exact{parts.config, parts.client, parts.oracle};
  auto moved = convert_adapter<Complex>(model_.config, adapter_);
  std::vector<Complex> values(gradient.size());
  gather<Complex>(moved, Trainable::both, values);
  const auto loss = [&] {
    scatter<Complex>(values, Trainable::both, moved);
    return exact.evaluate(batch, &moved).value().weighted_nll;
  };
  expect_gradient(values, convert_vector<double>(gradient), loss, 1e-3);
}

TEST_P(PromptPrefixTest, IsSkippedOnlyByPromptsThatContinueIt) {
  Decoder decoder{parts_.config, parts_.client, parts_.oracle, &adapter_, 16};
  decoder.use_prefix(std::make_shared<PrefixCache>(PrefixCache{tokens_}));
  for (const auto& [prompt, unread] : {std::pair{tokens_, 5U},
                                       {{3, 8, 5, 1, 6, 2, 9}, 2U},
                                       {{3, 8, 5, 1, 7, 2}, 6U},
                                       {{3, 8, 5, 1, 6, 4}, 1U}}) {
    KvCache skipping = KvCache::create(model_.config, 16, 1 << 20).value(),
            whole = skipping.fork(16);
    const std::array next{Continuation{&skipping, decoder.skip_prefix(skipping, prompt).value()},
                          Continuation{&whole, prompt}};
    EXPECT_EQ(next[0].tokens.size(), unread);
    const Matrix logits = decoder.advance(next).value();
    for (std::size_t v = 0; v < logits.rows(); ++v) EXPECT_NEAR(logits(v, 0), logits(v, 1), 1e-4);
  }
}

INSTANTIATE_TEST_SUITE_P(Models, PromptPrefixTest, ::testing::Bool());

}  // namespace
}  // namespace hippocrypt::model
