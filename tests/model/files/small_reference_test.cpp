// Logits, loss and gradients of transformers on the models in reference/, which
// reference/make_reference.py makes.

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>

#include "model/core/decoder_family.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/gguf/save_gguf_model.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/json.hpp"
#include "model/files/open_weights.hpp"
#include "model/linear/plain_oracle.hpp"
#include "model/lora/unit_gradient.hpp"
#include "model/transformer/transformer.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::model {
namespace {

/// Everything about one family.
struct Reference {
  explicit Reference(const std::string& family)
      : folder{std::filesystem::path{in_source("tests/model/files/reference")} / family},
        model{load_model_folder(folder).value()},
        adapter{load_lora_adapter(folder / "adapter", model.config).value()},
        // Braces would make a list of it.
        expected(json_in(folder / "expected.json")) {
    append_sequence(batch, expected.at("tokens").get<std::vector<std::uint32_t>>(), 1.0F);
  }
  std::filesystem::path folder;
  Model model;
  LoraAdapter adapter;
  Json expected;
  Batch batch;
};

/// The largest difference of the logits under the adapter; they have a deviation of about 3.
float logit_difference(const Reference& reference, const Model& model) {
  PlainFp32Oracle oracle{model.base};
  const Transformer transformer{model.config, model.client, oracle};
  const Matrix logits =
      transformer.logits(reference.batch, &reference.adapter, LogitPositions::all).value();
  const auto wanted = reference.expected.at("logits").get<std::vector<std::vector<float>>>();
  EXPECT_EQ(wanted.size(), logits.cols());
  float worst = 0.0F;
  for (std::size_t t = 0; t < logits.cols(); ++t) {
    for (std::size_t v = 0; v < logits.rows(); ++v) {
      worst = std::max(worst, std::abs(logits(v, t) - wanted.at(t).at(v)));
    }
  }
  return worst;
}

class SmallReference : public testing::TestWithParam<const char*> {};

INSTANTIATE_TEST_SUITE_P(Families, SmallReference,
                         testing::Values("llama", "mistral", "qwen2", "qwen3", "gemma3", "smollm3",
                                         "granite", "phi3", "ministral", "ministral3", "granite4"));

TEST_P(SmallReference, LogitsAreThoseOfTransformers) {
  const Reference reference{GetParam()};
  const float difference = logit_difference(reference, reference.model);
  EXPECT_LE(difference, 5e-5F);
  RecordProperty("difference", std::to_string(difference));
  // Written by this program and read again, it is the same model.
  const TemporaryFolder saved;
  ASSERT_TRUE(save_model_folder(reference.model, saved.path()).has_value());
  const Model read = load_model_folder(saved.path()).value();
  EXPECT_LE(logit_difference(reference, read), 5e-5F);
  EXPECT_EQ(read.config.fingerprint(), reference.model.config.fingerprint());
}

Model through_gguf(const Reference& reference) {
  const TemporaryFolder saved;
  const auto source = [&](const BlockSink& sink) { return open_weights(reference.folder, sink); };
  EXPECT_TRUE(save_gguf_model(reference.model.config, source, {}, GgmlType::f32, saved / "a.gguf")
                  .has_value());
  return open_weights(saved / "a.gguf").value();
}

TEST(FamilyFiles, GgufKeepsTheSettingsOfAFamily) {
  for (const char* family : {"smollm3", "granite", "phi3", "ministral3", "granite4"}) {
    const Reference reference{family};
    const Model read = through_gguf(reference);
    EXPECT_EQ(read.config->family, reference.model.config->family) << family;
    EXPECT_LE(logit_difference(reference, read), 5e-5F) << family;
  }
  EXPECT_EQ(through_gguf(Reference{"ministral"}).config->max_context, 6U);
}

TEST(FamilyFiles, OnlyAnExternalEngineHasTheLongContextOfLongRope) {
  const ModelConfig config = Reference{"phi3"}.model.config;
  EXPECT_EQ(config->max_context, 32U);
  EXPECT_EQ(config.with_long_context()->max_context, 64U);
}

TEST(FamilyFiles, TargetsKeepTheNamesAndTheOrderThatTheyHadInAForeignModel) {
  for (const DecoderFamily& family : decoder_families()) {
    if (!family.was_foreign) continue;
    const Reference reference{family.name};
    const ForeignLayout before = load_foreign_config(reference.folder).value()->foreign;
    const auto name = &ForeignLayout::Module::name;
    EXPECT_TRUE(std::ranges::equal(before.matrices, reference.model.config->modules().matrices, {},
                                   name, name))
        << family.name;
  }
}

TEST(FamilyFiles, TheStoredTensorsDecideWhereTheTwoTiesOfAVisionModelDiffer) {
  const Reference reference{"ministral3"};
  const TemporaryFolder folder;
  for (const bool is_stored : {true, false}) {
    ModelLiteral literal = reference.model.config.literal();
    literal.tied_head = !is_stored;
    Model model = reference.model;
    model.config = ModelConfig::create(literal).value();
    ASSERT_TRUE(save_model_folder(model, folder.path()).has_value());
    update_json(folder / "config.json",
                {{"model_type", "mistral3"},
                 {"tie_word_embeddings", true},
                 {"text_config", json_in(reference.folder / "config.json")}});
    EXPECT_EQ(load_model_folder(folder.path()).value().config->tied_head, !is_stored);
  }
}

TEST(FamilyFiles, WrongSettingsAreNamed) {
  const std::vector<std::tuple<const char*, const char*, Json>> cases{
      {"smollm3", "no_rope_layers", Json::array({1})},
      {"granite", "residual_multiplier", 0},
      {"granite", "logits_scaling", -1},
      {"granite", "attention_multiplier", 0},
      {"phi3", "original_max_position_embeddings", 0},
      {"llama", "is_causal", false},
      {"granite4", "layer_types", Json::array({"attention", "mamba"})},
      {"granite4", "num_local_experts", 4},
      {"granite4", "position_embedding_type", "nope"},
      {"ministral", "layer_types", "all"}};
  for (const auto& [family, key, value] : cases) {
    const TemporaryFolder folder;
    std::filesystem::copy(Reference{family}.folder / "config.json", folder.path());
    update_json(folder / "config.json", {{key, value}});
    const auto config = load_folder_config(folder.path());
    ASSERT_FALSE(config.has_value()) << key;
    EXPECT_NE(config.error().detail.find(key), std::string::npos) << config.error().detail;
  }
}

/// The largest difference between factors, relative to the largest value of the wanted ones.
double difference_of(const LoraAdapter& found, const LoraAdapter& wanted) {
  double worst = 0.0, largest = 0.0;
  for (std::size_t b = 0; b < wanted.blocks(); ++b) {
    for (std::size_t i = 0; i < wanted.shapes().size(); ++i) {
      for (const auto factor : {&LoraAdapter::Factors::a, &LoraAdapter::Factors::b}) {
        const auto x = (found.at(b, i).*factor).values(), y = (wanted.at(b, i).*factor).values();
        for (std::size_t j = 0; j < y.size(); ++j) {
          worst = std::max(worst, std::abs(static_cast<double>(x[j]) - static_cast<double>(y[j])));
          largest = std::max(largest, std::abs(static_cast<double>(y[j])));
        }
      }
    }
  }
  return worst / largest;
}

TEST_P(SmallReference, GradientsOfEveryFactorAreThoseOfAutograd) {
  const Reference reference{GetParam()};
  const Model& model = reference.model;
  PlainFp32Oracle oracle{model.base};
  const Transformer transformer{model.config, model.client, oracle};
  const auto step =
      transformer.forward_backward(reference.batch, reference.adapter, Trainable::both).value();
  EXPECT_NEAR(step.report.weighted_nll, reference.expected.at("loss").get<double>(), 1e-4);
  std::vector<float> flat(
      trainable_count(model.config, reference.adapter.config(), Trainable::both));
  unit_gradient<float>(step.tape, reference.batch.sequences, flat);
  LoraAdapter found = reference.adapter;
  scatter<float>(flat, Trainable::both, found);
  const auto wanted = load_lora_adapter(reference.folder / "gradient", model.config).value();
  const double difference = difference_of(found, wanted);
  EXPECT_LE(difference, 1e-5);
  RecordProperty("difference", std::to_string(difference));
}

}  // namespace
}  // namespace hippocrypt::model
