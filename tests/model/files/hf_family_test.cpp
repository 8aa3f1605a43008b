// The families that a config.json may describe, and rope scaling.

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "model/core/ops.hpp"
#include "model/files/hf_config.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/hf_rope.hpp"
#include "model/files/json.hpp"
#include "model/files/model_family.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"

namespace hippocrypt::model {
namespace hf_family_test {

HfConfig config_with(Json changes) {
  Json config{{"model_type", "llama"},    {"vocab_size", 7},
              {"hidden_size", 8},         {"num_hidden_layers", 1},
              {"num_attention_heads", 2}, {"num_key_value_heads", 2},
              {"intermediate_size", 9},   {"max_position_embeddings", 100}};
  config.update(changes);
  return *parse_hf_config(json_text(config), "config.json");
}

RopeScaling llama3_scaling() { return {RopeScalingKind::llama3, 8.0, 1.0, 4.0, 512.0, {}}; }

TEST(HfFamily, ReadsBackBiasesAndRopeScaling) {
  const TemporaryFolder folder;
  const std::vector<RopeScaling> scalings{
      {}, {RopeScalingKind::linear, 2.5, 1.0, 4.0, 8192.0, {}}, llama3_scaling()};
  for (const RopeScaling& scaling : scalings) {
    for (const bool is_biased : {false, true}) {
      ModelLiteral literal = small_literal();
      literal.rope_scaling = scaling;
      if (is_biased) set_family_parts(ModelFamily::qwen2, literal);
      literal.tied_head = is_biased;
      const Model model = small_model(literal);
      ASSERT_TRUE(save_model_folder(model, folder.path()).has_value());
      expect_loaded(load_model_folder(folder.path()), model);
      const Json config = json_in(folder / "config.json");
      EXPECT_EQ(config.at("model_type"), is_biased ? "qwen2" : "llama");
    }
  }
}

TEST(HfFamily, ReadsBackAQwen3) {
  const TemporaryFolder folder;
  ModelLiteral literal = small_literal();
  set_family_parts(ModelFamily::qwen3, literal);
  const Model model = small_model(literal);
  ASSERT_TRUE(save_model_folder(model, folder.path()).has_value());
  expect_loaded(load_model_folder(folder.path()), model);
}

TEST(HfFamily, ReadsBackAGemma3) {
  const TemporaryFolder folder;
  ModelLiteral literal = small_literal();
  set_family_parts(ModelFamily::gemma3, literal);
  literal.embedding_scale = embedding_scale_of(ModelFamily::gemma3, literal.hidden);
  literal.query_scalar = 7.0;
  literal.sliding_window = {6, {true, false}, 300.0};
  literal.rope_scaling = {RopeScalingKind::linear, 8.0, 1.0, 4.0, 8192.0, {}};
  Model model = small_model(literal);
  // Files have the gains without 1; what a small one keeps of its digits beside 1 comes back.
  for (const BlockVector vector : block_vectors) {
    for (auto& gains : model.client.of(vector)) {
      for (float& gain : gains) gain = 1.0F + std::round(gain * 64.0F) / 64.0F;
    }
  }
  for (float& gain : model.client.final_norm) gain = 1.0F + std::round(gain * 64.0F) / 64.0F;
  ASSERT_TRUE(save_model_folder(model, folder.path()).has_value());
  expect_loaded(load_model_folder(folder.path()), model);
  EXPECT_EQ(find_model_tensor(model, "model.norm.weight").offset, 1.0F);
  EXPECT_EQ(find_model_tensor(model, "model.embed_tokens.weight").offset, 0.0F);
}

/// What the published config.json of a Gemma 3 says, in both generations of keys.
TEST(HfFamily, ReadsTheLayersOfGemma3) {
  const Json common{{"model_type", "gemma3_text"}, {"num_hidden_layers", 7}, {"head_dim", 4},
                    {"num_key_value_heads", 1},    {"sliding_window", 5},    {"hidden_size", 48}};
  Json older = common, newer = common;
  older.update({{"rope_local_base_freq", 300},
                {"rope_scaling", {{"rope_type", "linear"}, {"factor", 8.0}}}});
  newer.update(
      {{"layer_types", Json::array({"sliding_attention", "sliding_attention", "sliding_attention",
                                    "sliding_attention", "sliding_attention", "full_attention",
                                    "sliding_attention"})},
       {"rope_parameters",
        {{"full_attention", {{"rope_type", "linear"}, {"factor", 8.0}, {"rope_theta", 1e6}}},
         {"sliding_attention", {{"rope_type", "default"}, {"rope_theta", 300}}}}}});
  const HfConfig first = config_with(older), second = config_with(newer);
  ASSERT_TRUE(first.unsupported.empty() && second.unsupported.empty());
  const ModelConfig config = *ModelConfig::create(first.literal);
  EXPECT_EQ(config.fingerprint(), ModelConfig::create(second.literal)->fingerprint());
  EXPECT_EQ(config->rope_theta, 1e6);
  EXPECT_EQ(config->rope_scaling.factor, 8.0);
  EXPECT_EQ(config->sliding_window.rope_theta, 300.0);
  EXPECT_EQ(config->embedding_scale, 6.9375);  // the root of 48, as bfloat16 has it
  EXPECT_EQ(config->query_scalar, 256.0);
  EXPECT_TRUE(config->tied_head);
  for (std::size_t block = 0; block < 7; ++block) {
    EXPECT_EQ(config.window_of(block), block == 5 ? 0U : 5U);
  }
  Json capped = common;
  capped.update({{"final_logit_softcapping", 30.0}, {"hidden_activation", "silu"}});
  EXPECT_EQ(config_with(capped).unsupported.size(), 2U);
}

TEST(HfFamily, NamesAnotherArchitectureAlone) {
  const TemporaryFolder folder;
  ModelLiteral literal = small_literal();
  set_family_parts(ModelFamily::qwen3, literal);
  ASSERT_TRUE(save_model_folder(small_model(literal), folder.path()).has_value());
  update_json(folder / "config.json", {{"model_type", "qwen3_moe"}});
  const auto loaded = load_model_folder(folder.path());
  expect_error(loaded, Errc::unsupported,
               "model_type qwen3_moe (llama, mistral, qwen2, qwen3, gemma3_text, smollm3, granite, "
               "phi3, ministral, ministral3 and granitemoehybrid are)");
  EXPECT_EQ(loaded.error().detail.find("q_norm"), std::string::npos);
  update_json(
      folder / "config.json",
      {{"model_type", "qwen3"}, {"rope_scaling", {{"rope_type", "dynamic"}, {"factor", 4.0}}}});
  const auto stretched = load_model_folder(folder.path());
  expect_error(stretched, Errc::unsupported, "rope scaling of type dynamic");
  EXPECT_EQ(stretched.error().detail.find("q_norm"), std::string::npos);
}

TEST(HfFamily, SaysTheBiasThatIsMissingOrForeign) {
  const TemporaryFolder folder;
  ASSERT_TRUE(save_model_folder(small_model(small_literal()), folder.path()).has_value());
  update_json(folder / "config.json", {{"model_type", "qwen2"}});
  expect_error(load_model_folder(folder.path()), Errc::not_found,
               "model.layers.0.self_attn.q_proj.bias");
  ModelLiteral biased = small_literal();
  set_family_parts(ModelFamily::qwen2, biased);
  ASSERT_TRUE(save_model_folder(small_model(biased), folder.path()).has_value());
  update_json(folder / "config.json", {{"model_type", "llama"}});
  expect_error(load_model_folder(folder.path()), Errc::unsupported,
               "biases (tensor self_attn.q_proj.bias)");
}

TEST(HfFamily, TakesEachFamilysDefaults) {
  const auto parse = [](const std::string& type) {
    return parse_hf_config(R"({"model_type": ")" + type + R"(", "vocab_size": 7,
        "hidden_size": 64, "num_hidden_layers": 1, "num_attention_heads": 64,
        "intermediate_size": 9})",
                           "config.json")
        ->literal;
  };
  const ModelLiteral mistral = parse("mistral"), qwen = parse("qwen2");
  EXPECT_EQ(mistral.kv_heads, 8u);
  EXPECT_EQ(mistral.max_context, 4096u);  // the default window's
  EXPECT_FALSE(mistral.qkv_bias);
  EXPECT_EQ(qwen.kv_heads, 32u);
  EXPECT_EQ(qwen.max_context, 32768u);
  EXPECT_TRUE(qwen.qkv_bias);
  EXPECT_FALSE(qwen.tied_head);
}

TEST(HfFamily, CutsTheContextToAWindowThatIsUsed) {
  const auto context = [](Json changes) {
    return config_with(std::move(changes)).literal.max_context;
  };
  EXPECT_EQ(context({{"model_type", "mistral"}, {"sliding_window", nullptr}}), 100u);
  EXPECT_EQ(context({{"model_type", "mistral"}, {"sliding_window", 4096}}), 100u);
  EXPECT_EQ(context({{"model_type", "mistral"}, {"sliding_window", 30}}), 30u);
  EXPECT_EQ(context({{"model_type", "qwen2"}, {"sliding_window", 30}}), 100u);
  EXPECT_EQ(
      context({{"model_type", "qwen2"}, {"sliding_window", 30}, {"use_sliding_window", true}}),
      30u);
  EXPECT_EQ(context({{"model_type", "llama"}, {"sliding_window", 30}}), 100u);  // ignored there
  expect_error(parse_hf_config(R"({"model_type": "mistral", "vocab_size": 7, "hidden_size": 8,
          "num_hidden_layers": 1, "num_attention_heads": 2, "intermediate_size": 9,
          "sliding_window": 0})",
                               "config.json"),
               Errc::malformed, "sliding_window must be null or above 0");
}

TEST(HfFamily, ReadsRopeScalingOfBothGenerations) {
  const Json llama3{{"rope_type", "llama3"},  {"factor", 8.0},
                    {"low_freq_factor", 1.0}, {"high_freq_factor", 4.0},
                    {"rope_theta", 5e5},      {"original_max_position_embeddings", 512}};
  const ModelLiteral newer = config_with({{"rope_parameters", llama3}}).literal;
  const ModelLiteral older = config_with({{"rope_scaling", llama3}, {"rope_theta", 5e5}}).literal;
  for (const ModelLiteral& literal : {newer, older}) {
    EXPECT_EQ(literal.rope_theta, 5e5);
    EXPECT_EQ(literal.rope_scaling.kind, RopeScalingKind::llama3);
    EXPECT_EQ(literal.rope_scaling.factor, 8.0);
    EXPECT_EQ(literal.rope_scaling.original_context, 512.0);
  }
  const auto linear = config_with({{"rope_scaling", {{"type", "linear"}, {"factor", 2.0}}}});
  EXPECT_EQ(linear.literal.rope_scaling.kind, RopeScalingKind::linear);
  EXPECT_EQ(linear.literal.rope_scaling.factor, 2.0);
  Json yarn{{"rope_type", "yarn"}, {"factor", 2.0}, {"rope_theta", 500.0}};
  const auto stretched = config_with({{"rope_scaling", yarn}, {"rope_theta", 100.0}}).literal;
  EXPECT_EQ(stretched.rope_scaling.kind, RopeScalingKind::yarn);
  EXPECT_EQ(stretched.rope_theta, 500.0);
  yarn["attn_factor"] = 0.9;
  EXPECT_EQ(config_with({{"rope_scaling", yarn}}).unsupported,
            std::vector<std::string>{"the rope setting attn_factor"});
  for (const char* kind : {"dynamic", "longrope", "mrope"}) {
    const auto other = config_with({{"rope_scaling", {{"rope_type", kind}, {"factor", 2.0}}}});
    EXPECT_EQ(other.unsupported,
              std::vector<std::string>{std::string{"rope scaling of type "} + kind});
  }
}

ModelLiteral rope_literal(std::size_t head_dim, double theta) {
  ModelLiteral literal = small_literal();
  literal.head_dim = head_dim;
  literal.rope_theta = theta;
  return literal;
}

/// The divisors that files of llama.cpp have for `scaling`, in float as its converter works.
std::vector<float> divisors_of(ModelLiteral literal, const RopeScaling& scaling) {
  std::vector<float> out;
  for (std::size_t pair = 0; pair < literal.head_dim / 2; ++pair) {
    const float exponent = float(2 * pair) / float(literal.head_dim);
    const float frequency = 1.0F / std::pow(float(literal.rope_theta), exponent);
    const float wavelength = 2.0F * std::acos(-1.0F) / frequency;
    const float turns = float(scaling.original_context) / wavelength;
    const float smooth = (turns - float(scaling.low_frequency)) /
                         float(scaling.high_frequency - scaling.low_frequency);
    const float factor = float(scaling.factor);
    out.push_back(smooth > 1.0F   ? 1.0F
                  : smooth < 0.0F ? factor
                                  : 1.0F / ((1.0F - smooth) / factor + smooth));
  }
  return out;
}

TEST(HfRope, FindsLlama3ParametersOfDivisors) {
  for (const auto& [head_dim, theta, factor, context] :
       {std::tuple{16u, 500000.0, 8.0, 512.0}, std::tuple{128u, 500000.0, 8.0, 8192.0},
        std::tuple{64u, 500000.0, 32.0, 8192.0}, std::tuple{64u, 10000.0, 4.0, 2304.0}}) {
    ModelLiteral literal = rope_literal(head_dim, theta);
    const RopeScaling wanted{RopeScalingKind::llama3, factor, 1.0, 4.0, context, {}};
    literal.rope_scaling = with_divisors(divisors_of(literal, wanted));
    const auto found = rope_without_divisors(literal);
    ASSERT_TRUE(found.has_value()) << to_string(found.error());
    EXPECT_EQ(found->kind, RopeScalingKind::llama3);
    EXPECT_EQ(found->factor, factor);
    EXPECT_EQ(found->original_context, context);
  }
}

TEST(HfRope, FindsNoScalingAndALinearOne) {
  ModelLiteral literal = rope_literal(8, 10000.0);
  literal.rope_scaling = with_divisors({1.0F, 1.0F, 1.0F, 1.0F});
  EXPECT_EQ(rope_without_divisors(literal)->kind, RopeScalingKind::none);
  literal.rope_scaling = with_divisors({3.0F, 3.0F, 3.0F, 3.0F});
  EXPECT_EQ(rope_without_divisors(literal)->kind, RopeScalingKind::linear);
  EXPECT_EQ(rope_without_divisors(literal)->factor, 3.0);
  literal.rope_scaling = with_divisors({8.0F, 1.0F, 3.0F, 2.0F});
  expect_error(rope_without_divisors(literal), Errc::unsupported, "divisors");
}

TEST(HfRope, SavesAModelWithDivisorsAsLlama3) {
  const TemporaryFolder folder;
  ModelLiteral literal = rope_literal(16, 500000.0);
  literal.rope_scaling = with_divisors(divisors_of(literal, llama3_scaling()));
  ASSERT_TRUE(save_model_folder(small_model(literal), folder.path()).has_value());
  literal.rope_scaling = llama3_scaling();
  EXPECT_EQ(load_model_folder(folder.path())->config.fingerprint(),
            ModelConfig::create(literal)->fingerprint());
}

}  // namespace hf_family_test
}  // namespace hippocrypt::model
