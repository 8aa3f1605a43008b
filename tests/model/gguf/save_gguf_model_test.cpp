#include "model/files/gguf/save_gguf_model.hpp"

#include <gtest/gtest.h>

#include "model/core/rope.hpp"
#include "model/files/model_family.hpp"
#include "model/files/open_weights.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"

namespace hippocrypt::model {
namespace save_gguf_model_test {

Result<Model> saved_and_read(const Model& model, GgmlType type = GgmlType::f32) {
  const TemporaryFolder folder;
  const auto source = [&model](const BlockSink& sink) -> Result<Model> {
    Model copy = model;
    for (std::uint32_t block = 0; block < model.config->blocks; ++block) {
      HIPPOCRYPT_TRY_VOID(sink(copy, block));
      EXPECT_EQ(copy.base.blocks[block].front().size(), 0U);
    }
    return copy;
  };
  HIPPOCRYPT_TRY_VOID(save_gguf_model(model.config, source, {}, type, folder / "model.gguf"));
  return open_weights((folder / "model.gguf").string());
}

TEST(SaveGgufModel, EveryFamilyIsReadBackUnchanged) {
  for (const auto family :
       {ModelFamily::llama, ModelFamily::qwen2, ModelFamily::qwen3, ModelFamily::gemma3}) {
    ModelLiteral literal = small_literal();
    set_family_parts(family, literal);
    literal.qkv_bias = literal.tied_head = family == ModelFamily::qwen2;
    literal.embedding_scale = embedding_scale_of(family, literal.hidden);
    literal.rope_scaling = {RopeScalingKind::linear, 8.0};
    if (family == ModelFamily::gemma3) literal.sliding_window = {6, {true, true}, 300.0};
    const Model model = small_model(literal);
    expect_loaded(saved_and_read(model), model);
  }
}

TEST(SaveGgufModel, KeepsTheRotaryFrequenciesOfLlama3) {
  ModelLiteral literal = small_literal();
  literal.rope_scaling = {RopeScalingKind::llama3, 8.0, 1.0, 4.0, 512.0};
  const Model read = saved_and_read(small_model(literal)).value();
  for (const std::size_t pair : {0U, 1U})
    EXPECT_NEAR(rope_frequency(read.config.literal(), pair) / rope_frequency(literal, pair), 1,
                1e-6);
}

TEST(SaveGgufModel, FewerBitsOnlyRoundTheMatrices) {
  ModelLiteral literal = small_literal();
  literal.hidden = 64;  // The rows of two matrices in each layer stay shorter than a block of Q8_0.
  const Model model = small_model(literal);
  for (const auto type : {GgmlType::f16, GgmlType::bf16, GgmlType::q8_0}) {
    const Model read = saved_and_read(model, type).value();
    EXPECT_EQ(read.client.final_norm, model.client.final_norm);
    for (const LinearSite site : linear_sites(0, literal.blocks)) {
      const auto exact = model.base.at(site).values(), rounded = read.base.at(site).values();
      for (std::size_t i = 0; i < exact.size(); ++i) ASSERT_NEAR(rounded[i], exact[i], 0.025);
    }
  }
}

TEST(SaveGgufModel, RefusesWhatLlamaCppWouldComputeDifferently) {
  ModelLiteral literal = small_literal();
  literal.query_scalar = 7;
  expect_error(saved_and_read(small_model(literal)), Errc::unsupported, "attention scores");
}

}  // namespace save_gguf_model_test

}  // namespace hippocrypt::model
