// A sequence gets the same bits from every local backend, wherever it lies in a batch, whatever
// lies beside it, and on any number of threads.

#include <gtest/gtest.h>

#include "model/linear/model_packer.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/model/math/math_support.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt::model {
namespace token_independence_test {

using Tokens = std::vector<std::uint32_t>;
enum class Backend { fp32, int8, packed };

ModelLiteral shape_of(bool is_gemma) {
  ModelLiteral shape = tiny_gemma_literal();
  if (!is_gemma) shape = tiny_literal(Head::untied);
  shape.vocab = packed_head_rows + 52;
  shape.hidden = 72;
  shape.head_dim = 20;
  shape.query_scalar = 20;
  shape.ffn = 100;
  shape.max_context = 128;
  shape.qkv_bias = !is_gemma;
  return shape;
}

struct Outcome {
  std::vector<float> losses, gradient;
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

class TokenIndependenceTest : public testing::TestWithParam<std::tuple<Backend, bool>> {
 protected:
  std::unique_ptr<LinearOracle> oracle_of(Backend kind, std::size_t threads) const {
    if (kind == Backend::fp32) return std::make_unique<PlainFp32Oracle>(model.base, threads);
    if (kind == Backend::packed) return std::make_unique<PackedOracle>(weights, threads);
    return std::make_unique<PlainInt8Oracle>(quantize_base(model.base).value(), threads);
  }
  const ClientWeights& client_of(Backend kind) const {
    return kind == Backend::packed ? packed.client : model.client;
  }
  Tokens tokens(std::size_t count) {
    Tokens made(count);
    for (auto& token : made) token = static_cast<std::uint32_t>(random.below(config->vocab));
    return made;
  }

  /// Returns what the sequence `own` gets between neighbours of these lengths.
  Outcome outcome(Backend kind, const LoraAdapter& adapter, Trainable trainable,
                  std::pair<std::size_t, std::size_t> neighbours, std::size_t threads) {
    Batch batch;
    if (neighbours.first > 0) append_sequence(batch, tokens(neighbours.first), 1);
    append_sequence(batch, own, 0.1F);
    const SequenceSpan span = batch.sequences.back();
    for (std::size_t i = 0; i < neighbours.second; ++i) append_sequence(batch, tokens(101), 100);
    const auto oracle = oracle_of(kind, threads);
    const Transformer transformer{config, client_of(kind), *oracle, {threads}};
    const auto step = transformer.forward_backward(batch, adapter, trainable).value();
    const auto losses = std::span{step.report.nll}.subspan(span.begin, span.count - 1);
    Outcome out{{losses.begin(), losses.end()}, {}};
    out.gradient.resize(trainable_count(config, adapter.config(), trainable));
    unit_gradient<float>(step.tape, {&span, 1}, out.gradient, threads);
    return out;
  }

  const Backend backend = std::get<0>(GetParam());
  const ModelConfig config = config_of(shape_of(std::get<1>(GetParam())));
  const Model model = initial_model(config, 3, 0.1);
  const PackedModel packed = pack_model(model, 2).value();
  const std::shared_ptr<const PackedWeights> weights =
      std::make_shared<PackedWeights>(packed.weights);
  SeededSequence random{1, "tokens"};
  const Tokens own = tokens(70);
};

TEST_P(TokenIndependenceTest, LossesAndGradientsAreTheSameBits) {
  for (const Trainable trainable : {Trainable::b_only, Trainable::both, Trainable::core}) {
    const LoraAdapter adapter = trainable == Trainable::core
                                    ? tiny_core_adapter(config, all_targets)
                                    : tiny_adapter(config, all_targets);
    const Outcome alone = outcome(backend, adapter, trainable, {0, 0}, 1);
    EXPECT_TRUE(outcome(backend, adapter, trainable, {3, 0}, 2) == alone);
    EXPECT_TRUE(outcome(backend, adapter, trainable, {127, 5}, 7) == alone);
  }
}

TEST_P(TokenIndependenceTest, ATokenAtATimeGivesTheLogitsOfAWholePass) {
  const LoraAdapter adapter = tiny_adapter(config, all_targets);
  const auto oracle = oracle_of(backend, 2);
  const Decoder decoder{config, client_of(backend), *oracle, &adapter, own.size(), {2}};
  KvCache cache = KvCache::create(config, own.size(), SIZE_MAX).value();
  const Continuation whole{&cache, own};
  const Matrix at_once = decoder.advance({&whole, 1}).value();
  cache.truncate(0);
  Matrix last;
  for (const std::uint32_t& token : own) {
    const Continuation next{&cache, {&token, 1}};
    last = decoder.advance({&next, 1}).value();
  }
  EXPECT_TRUE(same_values(last, at_once));
}

TEST_P(TokenIndependenceTest, TheGradientIsCloseToThatOfFloats) {
  const LoraAdapter adapter = tiny_adapter(config, all_targets);
  const auto want = outcome(Backend::fp32, adapter, Trainable::both, {0, 0}, 1).gradient;
  const auto got = outcome(backend, adapter, Trainable::both, {5, 1}, 2).gradient;
  EXPECT_LT(relative_error({got.data(), 1, got.size()}, {want.data(), 1, want.size()}), 0.1);
}

INSTANTIATE_TEST_SUITE_P(Backends, TokenIndependenceTest,
                         testing::Combine(testing::Values(Backend::fp32, Backend::int8,
                                                          Backend::packed),
                                          testing::Bool()));

}  // namespace token_independence_test
}  // namespace hippocrypt::model
