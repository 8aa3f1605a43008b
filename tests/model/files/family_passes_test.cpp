// Takes every row of the table of families through every forward pass. They are compared with the
// pass of training, which small_reference_test.cpp compares with transformers.

#include <gtest/gtest.h>

#include "model/core/decoder_family.hpp"
#include "model/core/final_norm.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/hf_model.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/layer_stream.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model::family_passes_test {

constexpr std::array<std::uint32_t, 20> tokens{1, 11, 6, 15, 9,  17, 10, 17, 9, 15,
                                               6, 11, 1, 5,  23, 26, 14, 16, 3, 4};
constexpr std::size_t prefix_tokens = 7, activation = 9;

std::filesystem::path folder_of(const DecoderFamily& family) {
  const char* name = family.id == ModelFamily::mistral ? "mistral" : family.name;
  if (family.attention == Attention::gaussian) name = "llama";
  return std::filesystem::path{in_source("tests/model/files/reference")} / name;
}

Model model_of(const DecoderFamily& family) {
  Model model = load_model_folder(folder_of(family)).value();
  if (family.attention == Attention::gaussian) {
    ModelLiteral literal = model.config.literal();
    set_family_parts(family.id, literal);
    model.config = ModelConfig::create(literal).value();
  }
  EXPECT_EQ(model.config->family, family.id);
  // Norms after a branch rule out two round trips, which must then be refused.
  EXPECT_EQ(offer_composed(model, 1).has_value(), !family.post_norms);
  return model;
}

Batch batch_of(std::span<const std::uint32_t> sequence) {
  Batch batch;
  append_sequence(batch, {sequence.begin(), sequence.end()}, 1.0F);
  return batch;
}

void expect_columns(const Matrix& found, const Matrix& wanted, std::size_t first) {
  ASSERT_GT(found.size(), 0U);
  for (std::size_t r = 0; r < found.rows(); ++r) {
    for (std::size_t t = 0; t < found.cols(); ++t)
      ASSERT_NEAR(found(r, t), wanted(r, first + t), 2e-3F);
  }
}

/// The last occurrence of the invocation tokens counts. They also stand at position 3.
LoraAdapter adapter_of(const DecoderFamily& family, const ModelConfig& config, bool is_activated) {
  AdapterFolder files =
      to_adapter_folder(load_lora_adapter(folder_of(family) / "adapter", config).value(), "");
  if (is_activated) files.config.invocation = {tokens[activation]};
  return to_lora_adapter(files, config).value();
}

Batch whole_sequence() {
  Batch batch = batch_of(tokens);
  mark_input(batch, 0, activation);
  std::fill_n(batch.loss_weight.begin(), activation, 0.0F);
  return batch;
}

struct Passes {
  Passes(const DecoderFamily& family, bool is_activated)
      : model{model_of(family)}, adapter{adapter_of(family, model.config, is_activated)} {}

  void with_cache(bool in_two_trips) {
    SCOPED_TRACE(in_two_trips ? "in two round trips" : "with a cache");
    PlainFp32Oracle second{model.base}, third{model.base};
    Decoder decoder{model.config, model.client, oracle, &adapter, tokens.size()};
    if (in_two_trips) decoder.use_two_trips({&oracle, &second, &third}, tokens.size());
    auto cache = KvCache::create(model.config, tokens.size(), UINT64_MAX).value();
    ASSERT_TRUE(decoder.activate(cache, tokens));
    for (std::size_t at = 0, count = prefix_tokens; at < tokens.size(); at += count, count = 1) {
      const Continuation next{&cache, std::span{tokens}.subspan(at, count), count};
      expect_columns(decoder.advance({&next, 1}).value(), logits, at);
    }
  }

  void after_prefix() const {
    SCOPED_TRACE("after a prefix");
    PromptPrefix prefix;
    prefix.tokens.assign(tokens.begin(), tokens.begin() + prefix_tokens);
    Batch rest = batch_of(std::span{tokens}.subspan(prefix_tokens));
    rest.prefix = std::make_shared<const PromptPrefix>(
        transformer.extend_prefix(prefix, &adapter, model.config->blocks).value());
    mark_input(rest, 0, activation - prefix_tokens);
    expect_columns(transformer.logits(rest, &adapter, LogitPositions::all).value(), logits,
                   prefix_tokens);
    if (adapter.config().is_activated()) after_stored_input(rest.prefix);
  }

  /// Appends the answer, which continues the keys and values of `input`.
  void add_answer(std::span<const std::uint32_t> input, Batch& answers) const {
    Batch frozen = batch_of(input);
    frozen.prefix = answers.prefix;
    std::vector<PastInput::Layer> layers;
    const auto keep = [&](std::size_t, ConstMatrixView, ConstMatrixView layer) {
      layers.push_back(std::make_shared<const Int16Rows>(layer));
    };
    ASSERT_TRUE(transformer.keys_and_values(frozen, nullptr, model.config->blocks, keep));
    append_sequence(answers, {tokens.begin() + activation, tokens.end()}, 1.0F);
    answers.past_inputs.push_back({input.size(), [layers](std::size_t block) {
                                     return Result<PastInput::Layer>{layers.at(block)};
                                   }});
  }

  std::vector<float> gradient_of_last(const Batch& of) const {
    std::vector<float> flat(trainable_count(model.config, adapter.config(), Trainable::both));
    unit_gradient<float>(transformer.forward_backward(of, adapter, Trainable::both)->tape,
                         std::span{of.sequences}.last(1), flat);
    return flat;
  }

  void after_stored_input(const std::shared_ptr<const PromptPrefix>& prefix) const {
    SCOPED_TRACE("after a stored input");
    const auto input = std::span{tokens}.first(activation).subspan(prefix_tokens);
    Batch alone, with_other;
    alone.prefix = with_other.prefix = prefix;
    add_answer(input, alone);
    add_answer(std::span{tokens}.first(5), with_other);
    add_answer(input, with_other);
    expect_columns(transformer.logits(alone, &adapter, LogitPositions::all).value(), logits,
                   activation);
    const std::vector<float> found = gradient_of_last(alone), wanted = gradient_of_last(batch);
    EXPECT_EQ(gradient_of_last(with_other), found);
    const float largest = std::ranges::max(wanted);
    ASSERT_GT(largest, 0);
    for (std::size_t i = 0; i < found.size(); ++i)
      ASSERT_NEAR(found[i], wanted[i], 1e-3F * largest);
  }

  void expect_input_unchanged() const {
    const Matrix base = transformer.logits(batch, nullptr, LogitPositions::all).value();
    EXPECT_EQ(logits(0, activation - 1), base(0, activation - 1));
    EXPECT_NE(logits(0, activation), base(0, activation));
  }

  void by_layer() {
    SCOPED_TRACE("layer by layer");
    const std::array lengths{tokens.size()};
    Matrix states = transformer.hidden(batch, nullptr, 0).value();
    LayerStream stream;
    stream.lengths = lengths;
    stream.tile_tokens = 8;
    stream.read = [&](std::size_t) { return Result<Matrix>{states}; };
    stream.write = [&](std::size_t, Matrix output) {
      states = std::move(output);
      return Status{};
    };
    stream.on_tile = [](std::size_t) { return Status{}; };
    for (; stream.layer < model.config->blocks; ++stream.layer) {
      ASSERT_TRUE(stream_through_layer(model.config, model.client, oracle, stream, 1).has_value());
    }
    states = FinalNormT<float>{model.config, model.client, 1}.forward(states);
    expect_columns(states, transformer.hidden(batch, nullptr, model.config->blocks).value(), 0);
  }

  Model model;
  LoraAdapter adapter;
  PlainFp32Oracle oracle{model.base};
  Transformer transformer{model.config, model.client, oracle};
  Batch batch = whole_sequence();
  Matrix logits = transformer.logits(batch, &adapter, LogitPositions::all).value();
};

TEST(FamilyPasses, EveryFamilyGivesTheSameInEveryForwardPass) {
  for (const DecoderFamily& family : decoder_families()) {
    SCOPED_TRACE(family.title);
    Passes passes{family, false};
    passes.with_cache(false);
    if (!family.post_norms) passes.with_cache(true);
    passes.after_prefix();
    passes.by_layer();
  }
}

TEST(FamilyPasses, AnActivatedAdapterActsOnlyOnTheAnswerInEveryPass) {
  for (const DecoderFamily& family : decoder_families()) {
    SCOPED_TRACE(family.title);
    Passes passes{family, true};
    passes.expect_input_unchanged();
    passes.with_cache(false);
    if (!family.post_norms) passes.with_cache(true);
    passes.after_prefix();
  }
}

}  // namespace hippocrypt::model::family_passes_test
