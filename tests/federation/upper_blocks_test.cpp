// Passes that take another way through the blocks give what the usual one gives.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>

#include "base/file.hpp"
#include "base/random.hpp"
#include "model/files/home_blocks.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/training/pretrain.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/layer_stream.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/support/golden_bytes.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::model {
namespace {

class UpperBlocksTest : public testing::Test {
 protected:
  UpperBlocksTest() {
    for (const BlockVector vector : block_vectors) {
      for (auto& values : model.client.of(vector)) scramble(values);
    }
    append_sequence(batch, {3, 1, 4, 1, 5, 9, 2, 6}, 1);
  }
  void scramble(std::span<float> values) {
    for (float& value : values) value += static_cast<float>(0.2 * random.normal());
  }
  LoraAdapter adapter_from(std::size_t block) {
    using enum LoraTarget;
    LoraAdapter adapter{
        config, LoraConfig::create({2, 2, {q, k, v, o, gate, up, down}, block}, config).value()};
    std::vector<float> values(trainable_count(config, adapter.config(), Trainable::both));
    scramble(values);
    scatter<float>(values, Trainable::both, adapter);
    return adapter;
  }
  std::vector<float> gradient(const LoraAdapter& adapter) const {
    std::vector<float> flat(trainable_count(config, adapter.config(), Trainable::both));
    unit_gradient<float>(transformer.forward_backward(batch, adapter, Trainable::both)->tape,
                         batch.sequences, flat, 1);
    return flat;
  }

  SeededSequence random{1, "upper blocks"};
  ModelConfig config = ModelConfig::create({.vocab = 16,
                                            .hidden = 24,
                                            .blocks = 3,
                                            .heads = 4,
                                            .kv_heads = 2,
                                            .head_dim = 8,
                                            .ffn = 40,
                                            .max_context = 16,
                                            .qkv_bias = true,
                                            .qk_norm = true,
                                            .embedding_scale = 2})
                           .value();
  Model model = initial_model(config, 1, 0.2);
  PlainFp32Oracle oracle{model.base};
  Transformer transformer{config, model.client, oracle};
  Batch batch;
};

TEST_F(UpperBlocksTest, TheGradientIsThatOfAWholeAdapterWithZerosBelow) {
  const LoraAdapter upper = adapter_from(1);
  LoraAdapter whole = adapter_from(0);
  for (std::size_t b = 0; b < 3; ++b) {
    for (std::size_t i = 0; i < lora_target_count; ++i) whole.at(b, i) = upper.at(b, i);
  }
  std::vector<float> want = gradient(whole);
  want.erase(want.begin(), want.begin() + std::ssize(want) / 3);
  EXPECT_EQ(gradient(upper), want);
  batch.inputs = transformer.hidden(batch, nullptr, 1).value();
  batch.first_block = 1;
  EXPECT_EQ(gradient(upper), want);
}

TEST_F(UpperBlocksTest, TwoTripsGiveTheLossesOfFour) {
  ASSERT_TRUE(offer_composed(model, 2));
  const LoraAdapter adapter = adapter_from(0);
  Decoder decoder{config, model.client, oracle, &adapter, 16};
  decoder.use_two_trips({&oracle, &oracle, &oracle}, 8);
  auto cache = KvCache::create(config, 16, SIZE_MAX).value();
  const Continuation next{&cache, batch.tokens};
  const auto got = decoder.score({&next, 1}).value().front();
  auto want = transformer.evaluate(batch, &adapter)->nll;
  want.pop_back();
  EXPECT_THAT(got, testing::Pointwise(testing::FloatNear(1e-3F), want));
  EXPECT_NE(got, want) << "the sums take another order";
}

TEST_F(UpperBlocksTest, TwoTripsAreUsedAsFarAsTheyWin) {
  ASSERT_TRUE(offer_composed(model, 1));
  for (const auto& [wins, tokens] : {std::pair{0, 0U}, {3, 1U}, {6, 8U}, {9, 64U}}) {
    // The clock is read before, between and after the two ways, which are tried thrice for each
    // size.
    const auto clock = [wins = wins, reads = 0, now = 0.0]() mutable {
      const int read = reads++;
      return now += read % 3 < 2 ? 2 : read / 3 < wins ? 1 : 3;
    };
    EXPECT_EQ(measure_two_trips(config, {&oracle, &oracle, &oracle}, clock).value(), tokens);
  }
}

TEST_F(UpperBlocksTest, AStreamGivesEachSequenceItsOwnStatesWhereverTilesCutIt) {
  const std::vector<std::size_t> lengths{8, 1, 5, 2, 11};
  batch.prefix =
      std::make_shared<PromptPrefix>(transformer.extend_prefix({{7, 2}}, nullptr, 1).value());
  const auto alone = [&](std::size_t i, std::size_t layers) {
    std::vector<std::uint32_t> tokens(lengths[i]);
    std::iota(tokens.begin(), tokens.end(), i);
    Batch one;
    one.prefix = batch.prefix;
    append_sequence(one, tokens, 0);
    return transformer.hidden(one, nullptr, layers).value();
  };
  for (const std::size_t tile : {1U, 3U, 9U, 64U}) {
    std::size_t written = 0, tiles = 0;
    const auto read = [&](std::size_t i) {
      Matrix states = alone(i, 0);
      if (i == 2) states(0, 0) = NAN;  // It must not reach the neighbours.
      return states;
    };
    const auto write = [&](std::size_t i, const Matrix& got) {
      EXPECT_EQ(i, written++);
      const Matrix want = alone(i, 1);
      const auto is_near = [](float a, float b) { return std::abs(a - b) < 1e-4F; };
      EXPECT_EQ(std::ranges::equal(got.values(), want.values(), is_near), i != 2)
          << tile << ' ' << i;
      return Status{};
    };
    const auto on_tile = [&](std::size_t tokens) {
      EXPECT_EQ(tokens, std::min(tile, 27 - tile * tiles++));
      return Status{};
    };
    ASSERT_TRUE(stream_through_layer(config, model.client, oracle,
                                     {0, lengths, tile, batch.prefix.get(), read, write, on_tile},
                                     2));
    EXPECT_EQ(written, lengths.size());
  }
}

TEST_F(UpperBlocksTest, APartCarriesItsLastBlocks) {
  const test_support::TemporaryFolder part;
  ASSERT_TRUE(save_home_blocks(part.path(), model.config,
                               FrozenWeights::of(model.config, model.base), {1}, 2));
  const auto loaded = load_home_blocks(part.path(), config, {1}, 1).value();
  EXPECT_TRUE(std::ranges::equal(loaded->blocks[2][3].values,
                                 quantize_rows(model.base.blocks[2][3])->values));
  EXPECT_TRUE(loaded->blocks[1][3].values.empty());
  EXPECT_EQ(load_home_blocks(part.path(), config, {1}, 3).error().code, Errc::not_found);
  EXPECT_EQ(load_home_blocks(part.path(), config, {2}, 2).error().code, Errc::malformed);
  ASSERT_TRUE(save_home_blocks(part.path(), model.config,
                               FrozenWeights::of(model.config, model.base), {1}, 0));
  EXPECT_EQ(count_home_blocks(part.path(), config), 0U);
}

TEST(HomeBlocksFile, HasItsGoldenBytes) {
  Model model = initial_model(ModelConfig::create({2, 2, 1, 1, 1, 2, 2, 2}).value(), 1);
  for (Matrix& matrix : model.base.blocks[0])
    std::iota(matrix.values().begin(), matrix.values().end(), -2.0F);
  const test_support::TemporaryFolder part;
  ASSERT_TRUE(save_home_blocks(part.path(), model.config,
                               FrozenWeights::of(model.config, model.base), {1}, 1));
  test_support::expect_golden(
      in_source("tests/federation/golden/home_blocks_v1.txt"),
      {{"one block", read_file(part.path() / "home_blocks.bin", 4096).value()}});
}

}  // namespace

}  // namespace hippocrypt::model
