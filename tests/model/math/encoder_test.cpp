// The layers of BERT and ModernBERT. tests/torch/encoders_test.cpp compares them with transformers.

#include "model/core/encoder_family.hpp"
#include "model/core/gelu.hpp"
#include "model/linear/composed_weights.hpp"
#include "model/linear/model_packer.hpp"
#include "model/linear/packed_oracle.hpp"
#include "model/lora/lora_merge.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/model/math/math_support.hpp"

namespace hippocrypt::model {
namespace {

/// ModernBERT's second layer sees two tokens to each side.
Model tiny_encoder(EncoderFamily family, std::size_t hidden) {
  ModelLiteral literal{.vocab = 11,
                       .hidden = hidden,
                       .blocks = 2,
                       .heads = 2,
                       .kv_heads = 2,
                       .ffn = hidden + 2,
                       .max_context = 200};
  make_encoder(family, literal);
  if (family == EncoderFamily::modernbert) literal.sliding_window = {3, {false, true}, 100.0};
  Model model = initial_model(config_of(literal), 3, 1 / std::sqrt(static_cast<double>(hidden)));
  SeededSequence random{5, "vectors"};
  const auto draw = [&](auto vector, std::vector<float>& values) {
    const double mean = std::string_view{to_string(vector)}.ends_with("norm") ? 1 : 0;
    for (float& value : values) value = static_cast<float>(mean + 0.3 * random.normal());
  };
  for (const ModelVector vector : model_vectors) draw(vector, model.client.of(vector));
  for (const BlockVector vector : block_vectors) {
    for (auto& values : model.client.of(vector)) draw(vector, values);
  }
  return model;
}

Batch encoder_batch(std::initializer_list<std::size_t> lengths) {
  Batch batch;
  for (const std::size_t length : lengths) {
    SeededSequence random{length, "tokens"};
    std::vector<std::uint32_t> tokens(length);
    for (auto& token : tokens) token = static_cast<std::uint32_t>(random.below(11));
    append_sequence(batch, tokens, 0.0F);
  }
  return batch;
}

/// Returns ‖a − b‖ / ‖b‖.
double state_distance(ConstMatrixView a, ConstMatrixView b) {
  double errors = 0, squares = 0;
  for (std::size_t r = 0; r < b.rows(); ++r) {
    for (std::size_t t = 0; t < b.cols(); ++t) {
      errors += std::pow(double{a(r, t) - b(r, t)}, 2);
      squares += std::pow(double{b(r, t)}, 2);
    }
  }
  return std::sqrt(errors / squares);
}

Matrix exact_states(const Model& model, const Batch& batch, std::size_t layers = 2,
                    const LoraAdapter* adapter = nullptr) {
  PlainFp32Oracle oracle{model.base};
  return Transformer{model.config, model.client, oracle}.hidden(batch, adapter, layers).value();
}

class EncoderLayers : public testing::TestWithParam<EncoderFamily> {
 protected:
  Model model = tiny_encoder(GetParam(), 8);
  const LoraAdapter adapter = tiny_adapter(model.config, all_lora_targets(model.config->modules()));
};

TEST_P(EncoderLayers, LoraGradientsEqualTheComplexStep) {
  const Batch batch = encoder_batch({6, 1, 3});
  const auto dh = random_matrix(8, batch.tokens.size(), "dh");
  Fixture<double> real{model};
  const auto tape =
      TransformerT<double>{real.config, real.client, real.oracle}.backward_from_hidden(
          batch, convert_adapter<double>(model.config, adapter), Trainable::both,
          [&](const auto&) { return Result<MatrixT<double>>{dh}; });
  std::vector<double> gradient(trainable_count(model.config, adapter.config(), Trainable::both));
  unit_gradient<double>(tape.value(), batch.sequences, gradient);

  Fixture<Complex> stepped{model};
  const TransformerT<Complex> transformer{stepped.config, stepped.client, stepped.oracle};
  auto moved = convert_adapter<Complex>(model.config, adapter);
  std::vector<Complex> values(gradient.size());
  gather<Complex>(moved, Trainable::both, values);
  expect_gradient(values, gradient, [&] {
    scatter<Complex>(values, Trainable::both, moved);
    return weighted_sum(dh, transformer.hidden(batch, &moved, 2).value());
  });
}

TEST_P(EncoderLayers, ASequenceDependsOnNoNeighbourOrThread) {
  const Model wide = tiny_encoder(GetParam(), 64);
  const PackedModel packed = pack_model(wide, 1).value();
  PackedOracle int8{std::make_shared<PackedWeights>(packed.weights), 2};
  PlainFp32Oracle fp32{wide.base, 2};
  const Batch batch = encoder_batch({65, 1, 200, 7, 129, 190, 3, 64, 199, 130, 131, 198, 33});
  for (LinearOracle* const oracle : std::array<LinearOracle*, 2>{&int8, &fp32}) {
    const Transformer one{wide.config, packed.client, *oracle},
        two{wide.config, packed.client, *oracle, {2}};
    const Matrix together = two.hidden(batch, nullptr, 2).value();
    for (const SequenceSpan& span : batch.sequences) {
      const Matrix alone = one.hidden(encoder_batch({span.count}), nullptr, 2).value();
      EXPECT_EQ(state_distance(together.view().columns(span.begin, span.count), alone), 0);
    }
    EXPECT_LT(state_distance(together, exact_states(wide, batch)), 0.02);
  }
}

TEST_P(EncoderLayers, FinerWeightsAreCloserToFloats) {
  const Model wide = tiny_encoder(GetParam(), 64);
  const PackedModel packed = pack_model(wide, 1).value();
  const Batch batch = encoder_batch({40});
  const auto error = [&](std::shared_ptr<const PackedWeights> weights) {
    PackedOracle oracle{std::move(weights), 1};
    const Transformer transformer{wide.config, packed.client, oracle};
    return state_distance(transformer.hidden(batch, nullptr, 2).value(), exact_states(wide, batch));
  };
  const auto finer = finer_weights(wide.config, packed.weights);
  ASSERT_NE(finer, nullptr);
  EXPECT_LT(error(finer), 0.6 * error(std::make_shared<PackedWeights>(packed.weights)));
}

TEST_P(EncoderLayers, ASampleIsFramedAndFitsTheModel) {
  const Batch sample = encoder_sample(model.config, {{7}, {9, 11}});  // 11 has no embedding.
  ASSERT_TRUE(check_batch(sample, model.config));
  for (const SequenceSpan& span : sample.sequences) {
    EXPECT_EQ(sample.tokens[span.begin], 7U);
    EXPECT_EQ(sample.tokens[span.begin + span.count - 1], 9U);
  }
}

TEST_P(EncoderLayers, StopsAfterALayerAndResumesFromThere) {
  Batch batch = encoder_batch({9, 4});
  ModelLiteral cut = first_layers(model.config, 1).value().literal();
  EXPECT_EQ(cut.has_final_norm, model.config->has_final_norm);
  cut.has_final_norm = false;
  Model first{ModelConfig::create(cut).value(), model.base, model.client};
  first.base.blocks.pop_back();
  first.client.final_norm.clear();
  for (const BlockVector vector : block_vectors) {
    if (!first.client.of(vector).empty()) first.client.of(vector).pop_back();
  }
  ASSERT_TRUE(check_weights(first));
  const Matrix middle = exact_states(first, batch, 1), last = exact_states(model, batch);
  EXPECT_EQ(state_distance(middle, exact_states(model, batch, 1)), 0);
  const auto lora = LoraConfig::create({.rank = 2, .first_block = 1}, model.config).value();
  const LoraAdapter upper{model.config, lora};
  batch.inputs = middle;
  batch.first_block = 1;
  EXPECT_EQ(state_distance(exact_states(model, batch, 2, &upper), last), 0);
  EXPECT_EQ(first_layers(model.config, 2).value().fingerprint(), model.config.fingerprint());
  EXPECT_FALSE(first_layers(model.config, 0));
  EXPECT_FALSE(first_layers(model.config, 3));
}

TEST_P(EncoderLayers, AMergedAdapterComputesTheSame) {
  const Batch batch = encoder_batch({9});
  const Matrix adapted = exact_states(model, batch, 2, &adapter);
  EXPECT_GT(state_distance(exact_states(model, batch), adapted), 0.01);
  merge_adapter(adapter, model.base);
  EXPECT_LT(state_distance(exact_states(model, batch), adapted), 1e-5);
}

TEST_P(EncoderLayers, RefusesWhatOnlyADecoderCanDo) {
  PlainFp32Oracle oracle{model.base};
  const Transformer transformer{model.config, model.client, oracle};
  const Batch batch = encoder_batch({3});
  EXPECT_EQ(transformer.evaluate(batch, nullptr).error().code, Errc::unsupported);
  EXPECT_FALSE(transformer.logits(batch, nullptr, LogitPositions::all));
  EXPECT_FALSE(transformer.forward_backward(batch, adapter, Trainable::both));
  EXPECT_FALSE(offer_composed(model, 1));
  EXPECT_FALSE(LoraConfig::create({2, 2, {LoraTarget::down}}, model.config));
}

INSTANTIATE_TEST_SUITE_P(Families, EncoderLayers,
                         testing::Values(EncoderFamily::bert, EncoderFamily::modernbert));

TEST(EncoderWindow, ReachesAsFarToBothSidesAcrossTiles) {
  Model model = tiny_encoder(EncoderFamily::modernbert, 8);
  ModelLiteral literal = model.config.literal();
  literal.sliding_window.blocks = {true, true};
  model.config = config_of(literal);
  const Matrix before = exact_states(model, encoder_batch({129}), 1);
  for (const std::size_t changed : {0U, 63U, 64U, 126U, 128U}) {
    Batch batch = encoder_batch({129});
    batch.tokens[changed] = (batch.tokens[changed] + 1) % 11;
    const Matrix after = exact_states(model, batch, 1);
    for (std::size_t t = 0; t < after.cols(); ++t) {
      EXPECT_EQ(after(0, t) != before(0, t), t + 2 >= changed && t <= changed + 2) << t;
    }
  }
}

TEST(ExactGelu, FollowsTheErrorFunction) {
  for (int i = -2000; i <= 2000; ++i) {
    const float x = static_cast<float>(i) / 200;
    ASSERT_NEAR(normal_cdf(x), normal_cdf(double{x}), 1e-6) << x;
    ASSERT_NEAR(normal_density(x), normal_density(double{x}), 1e-6) << x;
  }
  EXPECT_EQ(normal_cdf(-1e30F), 0);
  EXPECT_EQ(normal_cdf(1e30F), 1);
  EXPECT_TRUE(std::isnan(normal_cdf(std::nanf(""))));
}

}  // namespace
}  // namespace hippocrypt::model
