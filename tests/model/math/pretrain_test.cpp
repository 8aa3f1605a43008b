#include "model/training/pretrain.hpp"

#include <gtest/gtest.h>

#include "math_support.hpp"
#include "model/training/copying_heads.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt::model {
namespace {

/// Counting up modulo 10 from a random start: predictable but for the first token.
std::vector<PretrainSequence> toy_corpus() {
  SeededSequence random{11, "toy corpus"};
  std::vector<PretrainSequence> out(40);
  for (auto& sequence : out) {
    const std::uint64_t start = random.below(10);
    for (std::uint64_t i = 0; i < 12; ++i) {
      sequence.tokens.push_back(static_cast<std::uint32_t>((start + i) % 10));
    }
  }
  return out;
}

PretrainOptions toy_options() {
  PretrainOptions options;
  options.steps = 60;
  options.batch_tokens = 96;
  options.learning_rate = 2e-2;
  options.warmup_steps = 5;
  options.shards = 3;
  options.initial_std = 0.1;
  return options;
}

std::vector<float> all_values(Model model) {
  std::vector<float> out;
  const auto add = [&](std::span<const float> values) {
    out.insert(out.end(), values.begin(), values.end());
  };
  for (const auto& block : model.base.blocks) {
    for (const Matrix& matrix : block) add(matrix.values());
  }
  for (const auto& gains : model.client.attention_norm) add(gains);
  for (const auto& gains : model.client.ffn_norm) add(gains);
  add(model.client.final_norm);
  add(model.client.embedding.values());
  add(model.client.head.values());
  return out;
}

TEST(Pretrain, LossFallsAndTheResultDoesNotDependOnThreads) {
  for (const Head head : {Head::tied, Head::untied}) {
    const ModelConfig config = config_of(tiny_literal(head));
    PretrainOptions options = toy_options();
    std::vector<double> losses;
    options.threads = 1;
    const Model one = pretrain(config, toy_corpus(), options, [&](const PretrainProgress& now) {
                        losses.push_back(now.loss);
                        EXPECT_GT(now.gradient_norm, 0.0);
                        EXPECT_GT(now.tokens_per_second, 0.0);
                      }).value();
    ASSERT_EQ(losses.size(), 60U);
    EXPECT_GT(losses.front(), 1.8);
    EXPECT_LT(losses.back(), 0.5 * losses.front());
    EXPECT_TRUE(check_weights(one).has_value());
    options.threads = 2;
    const Model two = pretrain(config, toy_corpus(), options, {}).value();
    EXPECT_EQ(all_values(one), all_values(two));
    options.seed = 2;
    EXPECT_NE(all_values(one), all_values(pretrain(config, toy_corpus(), options, {}).value()));
  }
}

TEST(Pretrain, EpochsDecideTheStepsWhereNoneAreGiven) {
  PretrainOptions options = toy_options();
  options.steps = 0;
  options.epochs = 2.0;  // 2·480 tokens in batches of 96
  std::size_t steps = 0;
  ASSERT_TRUE(
      pretrain(config_of(tiny_literal()), toy_corpus(), options, [&](const PretrainProgress& now) {
        steps = now.steps;
      }).has_value());
  EXPECT_EQ(steps, 10U);
}

TEST(Pretrain, CutsSequencesAtTheContext) {
  PretrainOptions options = toy_options();
  options.steps = 1;
  const std::vector<PretrainSequence> lengthy{{std::vector<std::uint32_t>(200, 3)}};
  EXPECT_TRUE(pretrain(config_of(tiny_literal()), lengthy, options, {}).has_value());
}

TEST(Pretrain, RefusesBadOptionsAndData) {
  const ModelConfig config = config_of(tiny_literal());
  const auto code = [&](const PretrainOptions& options, const std::vector<PretrainSequence>& data) {
    return errc_of(pretrain(config, data, options, {}));
  };
  const auto with = [](void (*change)(PretrainOptions&)) {
    PretrainOptions options = toy_options();
    change(options);
    return options;
  };
  const auto range = Errc::out_of_range;
  EXPECT_EQ(code(toy_options(), {}), range);
  EXPECT_EQ(code(toy_options(), {{{1}}, {{}}}), range);
  EXPECT_EQ(code(toy_options(), {{{1, 11}}}), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.batch_tokens = 0; }), toy_corpus()), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.shards = 0; }), toy_corpus()), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.threads = 0; }), toy_corpus()), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.steps = 0, o.epochs = 0.0; }), toy_corpus()),
            range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.learning_rate = 0.0; }), toy_corpus()), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.floor_fraction = 2.0; }), toy_corpus()), range);
  EXPECT_EQ(code(with([](PretrainOptions& o) { o.beta2 = 1.0; }), toy_corpus()), range);
}

TEST(Pretrain, LearnsOnlyWhatIsNotGiven) {
  const ModelConfig config = config_of(tiny_literal());
  PretrainOptions options = toy_options();
  std::vector<PretrainSequence> corpus = toy_corpus();
  for (auto& sequence : corpus) sequence.given = 11;
  double loss = 0;
  const auto keep = [&](const PretrainProgress& now) { loss = now.loss; };
  ASSERT_TRUE(pretrain(config, corpus, options, keep));
  EXPECT_LT(loss, 0.5) << "the last token follows from those before it";
  corpus = {{{1, 2, 3}, 3}};
  EXPECT_EQ(pretrain(config, corpus, options, {}).error().code, Errc::out_of_range);
}

/// What copying heads are for, without any training: behind a token that stood in the text before
/// comes what followed it there.
TEST(Pretrain, CopyingHeadsRepeatASequence) {
  ModelLiteral literal{.vocab = 300, .hidden = 128, .blocks = 4, .heads = 4, .kv_heads = 2};
  literal.ffn = 384;
  literal.max_context = 256;
  literal.rope_theta = 1e6;
  const ModelConfig config = config_of(literal);
  Model model = initial_model(config, 1);
  ASSERT_TRUE(add_copying_heads(model, 1));
  SeededSequence random{3, "a text that nobody knows"};
  std::vector<std::uint32_t> tokens(60);
  for (auto& token : tokens) token = static_cast<std::uint32_t>(random.below(300));
  for (std::size_t i = 0; i < 60; ++i) tokens.push_back(tokens[i]);
  PlainFp32Oracle oracle{model.base};
  const Transformer transformer{config, model.client, oracle};
  Batch batch;
  append_sequence(batch, tokens, 1);
  const Matrix logits = transformer.logits(batch, nullptr, LogitPositions::all).value();
  std::size_t right = 0;
  for (std::size_t t = 60; t + 1 < tokens.size(); ++t) {
    std::uint32_t best = 0;
    for (std::uint32_t v = 0; v < 300; ++v) {
      if (logits(v, t) > logits(best, t)) best = v;
    }
    right += best == tokens[t + 1] ? 1U : 0U;
  }
  EXPECT_GT(right, 50U) << "of 59";
  Model small = initial_model(config_of(tiny_literal()), 1);
  EXPECT_FALSE(add_copying_heads(small, 1));
}

TEST(Pretrain, SaysThatItDiverged) {
  PretrainOptions options = toy_options();
  options.learning_rate = 1e30;
  options.warmup_steps = 0;
  EXPECT_EQ(errc_of(pretrain(config_of(tiny_literal()), toy_corpus(), options, {})),
            Errc::not_finite);
}

}  // namespace
}  // namespace hippocrypt::model
