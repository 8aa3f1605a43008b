#include "model/files/gguf/gguf_model.hpp"

#include <gtest/gtest.h>

#include <functional>
#include <limits>

#include "gguf_builder.hpp"
#include "model/files/gguf/gguf_names.hpp"
#include "model/files/model_family.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"
#include "tests/model/math/math_support.hpp"

namespace hippocrypt::model {
namespace gguf_model_test {

using Change = std::function<void(GgufBuilder&)>;

ModelLiteral literal_of(Head head, bool is_biased) {
  ModelLiteral literal = tiny_literal(head);
  literal.head_dim = 6;  // three pairs, so that a transposed order differs from the right one
  literal.rms_epsilon = 1e-6;
  literal.qkv_bias = is_biased;
  return literal;
}

/// Rows of each head from two halves to pairs, the order in files of "llama".
std::vector<float> interleaved(std::span<const float> rows, std::size_t columns,
                               std::size_t head_dim) {
  std::vector<float> out;
  for (std::size_t head = 0; head * columns < rows.size(); head += head_dim) {
    for (std::size_t pair = 0; pair < head_dim / 2; ++pair) {
      for (const std::size_t row : {head + pair, head + pair + head_dim / 2}) {
        const auto values = rows.subspan(row * columns, columns);
        out.insert(out.end(), values.begin(), values.end());
      }
    }
  }
  return out;
}

void write_metadata(const ModelConfig& config, const std::string& architecture, GgufBuilder& file) {
  const auto number = [&](const char* key, std::size_t value) {
    file.u32(architecture + "." + key, static_cast<std::uint32_t>(value));
  };
  file.text("general.architecture", architecture);
  number("block_count", config->blocks);
  number("context_length", config->max_context);
  number("embedding_length", config->hidden);
  number("feed_forward_length", config->ffn);
  number("attention.head_count", config->heads);
  number("attention.head_count_kv", config->kv_heads);
  number("attention.key_length", config->head_dim);
  file.f32(architecture + ".attention.layer_norm_rms_epsilon",
           static_cast<float>(config->rms_epsilon));
}

void write_attention(const Model& model, std::size_t block, bool is_interleaved,
                     GgufBuilder& file) {
  const ModelConfig& config = model.config;
  const std::string stem = "blk." + std::to_string(block) + ".attn_";
  const Matrix& qkv = model.base.blocks[block][0];
  const std::size_t hidden = config->hidden;
  std::size_t row = 0;
  for (const char* name : {"q", "k", "v"}) {
    const std::size_t rows = *name == 'q' ? config.query_width() : config.kv_width();
    const bool turn = is_interleaved && *name != 'v';
    const auto weights = qkv.values().subspan(row * hidden, rows * hidden);
    file.floats(stem + name + ".weight", {hidden, rows},
                turn ? interleaved(weights, hidden, config->head_dim)
                     : std::vector<float>(weights.begin(), weights.end()));
    if (config->qkv_bias) {
      const auto bias = std::span{model.client.qkv_bias[block]}.subspan(row, rows);
      file.floats(stem + name + ".bias", {rows},
                  turn ? interleaved(bias, 1, config->head_dim)
                       : std::vector<float>(bias.begin(), bias.end()));
    }
    row += rows;
  }
  file.floats(stem + "output.weight", {config.query_width(), hidden},
              model.base.blocks[block][1].values());
}

/// The model as llama.cpp's converter would write it, all in F32. Tensors may be left out by name.
GgufBuilder file_of(
    const Model& model, const std::string& architecture,
    const Change& extra = [](GgufBuilder&) {}) {
  const ModelConfig& config = model.config;
  GgufBuilder file;
  write_metadata(config, architecture, file);
  const std::size_t hidden = config->hidden, ffn = config->ffn;
  file.floats("token_embd.weight", {hidden, config->vocab}, model.client.embedding.values());
  for (std::size_t b = 0; b < config->blocks; ++b) {
    const std::string stem = "blk." + std::to_string(b) + ".";
    for (const BlockVector norm : block_vectors) {
      if (!has_norm(config.literal(), norm)) continue;
      file.floats(gguf_block_tensor(b, gguf_norm(norm)), {size_of(norm, config)},
                  model.client.of(norm)[b]);
    }
    write_attention(model, b, architecture == "llama" || architecture == "mistral3", file);
    const auto gate_up = model.base.blocks[b][2].values();
    file.floats(stem + "ffn_gate.weight", {hidden, ffn}, gate_up.first(ffn * hidden));
    file.floats(stem + "ffn_up.weight", {hidden, ffn}, gate_up.last(ffn * hidden));
    file.floats(stem + "ffn_down.weight", {ffn, hidden}, model.base.blocks[b][3].values());
  }
  file.floats("output_norm.weight", {hidden}, model.client.final_norm);
  if (!config->tied_head) {
    file.floats("output.weight", {hidden, config->vocab}, model.client.head.values());
  }
  extra(file);
  return file;
}

TEST(GgufModel, GivesTheModelThatWasWritten) {
  for (const char* architecture : {"llama", "mistral3", "qwen2"}) {
    for (const Head head : {Head::tied, Head::untied}) {
      for (const bool is_biased : {false, true}) {
        const Model model = tiny_model(config_of(literal_of(head, is_biased)));
        const auto file = file_of(model, architecture).parse();
        ASSERT_TRUE(file.has_value()) << to_string(file.error());
        for (const std::size_t threads : {1U, 3U}) {
          const auto loaded = load_gguf_model(*file, threads);
          ASSERT_TRUE(loaded.has_value()) << to_string(loaded.error());
          ASSERT_TRUE(check_weights(*loaded).has_value());
          expect_same(*loaded, model);
        }
      }
    }
  }
}

TEST(GgufModel, GivesAQwen3) {
  ModelLiteral literal = literal_of(Head::tied, false);
  literal.qk_norm = true;
  const Model model = tiny_model(config_of(literal));
  expect_loaded(load_gguf_model(*file_of(model, "qwen3").parse()), model);
  const std::vector<float> bias(24);
  const auto biased = file_of(model, "qwen3", [&](GgufBuilder& file) {
                        file.floats("blk.0.attn_q.bias", {24}, bias);
                      }).parse();
  expect_error(load_gguf_model(*biased), Errc::unsupported, "tensor attn_q.bias");
}

/// A Gemma 3 of seven blocks, of which the sixth sees everything.
ModelLiteral gemma_literal() {
  ModelLiteral literal = literal_of(Head::tied, false);
  literal.blocks = 7;
  set_family_parts(ModelFamily::gemma3, literal);
  literal.embedding_scale = embedding_scale_of(ModelFamily::gemma3, literal.hidden);
  literal.rope_theta = 1e6;
  literal.sliding_window = {5, {true, true, true, true, true, false, true}};
  return literal;
}

Result<Model> gemma_with(std::size_t blocks, const Change& change) {
  ModelLiteral literal = gemma_literal();
  literal.blocks = blocks;
  literal.sliding_window.blocks = all_but_every(6, blocks);
  return load_gguf_model(*file_of(tiny_model(config_of(literal)), "gemma3", [&](GgufBuilder& file) {
                            file.u32("gemma3.attention.sliding_window", 5);
                            change(file);
                          }).parse());
}

TEST(GgufModel, IgnoresTheCapOfOllamasGemma1BOnly) {
  const Change cap = [](auto& file) { file.f32("gemma3.final_logit_softcapping", 30.0F); };
  const Change ollama = [&](auto& file) {
    cap(file);
    file.f32("gemma3.rope.global.freq_base", 5e5F);
    file.f32("gemma3.rope.local.freq_base", 500.0F);
  };
  const ModelConfig config = gemma_with(26, ollama)->config;
  EXPECT_EQ(config->rope_theta, 5e5);
  EXPECT_EQ(config->sliding_window.rope_theta, 500.0);
  EXPECT_EQ(config->rope_scaling.kind, RopeScalingKind::none);
  expect_error(gemma_with(7, ollama), Errc::unsupported, "softcapping");
  expect_error(gemma_with(26, cap), Errc::unsupported, "softcapping");
}

TEST(GgufModel, GivesTheTextPartOfOllamasGemma4B) {
  const auto loaded = gemma_with(34, [](GgufBuilder& file) {
    file.u32("gemma3.vision.block_count", 1);
    file.floats("v.post_layernorm.weight", {8}, std::vector<float>(8));
    file.floats("mm.mm_soft_emb_norm.weight", {8}, std::vector<float>(8));
  });
  EXPECT_EQ(loaded->config->rope_theta, 1e6);
  EXPECT_EQ(loaded->config->rope_scaling.factor, 8.0);
}

TEST(GgufModel, GivesAGemma3) {
  const Model model = tiny_model(config_of(gemma_literal()));
  const auto loaded_with = [&](const Change& change) {
    return load_gguf_model(*file_of(model, "gemma3", [&](GgufBuilder& file) {
                              file.f32("gemma3.rope.freq_base", 1e6F);
                              file.u32("gemma3.attention.sliding_window", 5);
                              change(file);
                            }).parse());
  };
  const auto loaded = loaded_with([](auto&) {});
  ASSERT_TRUE(loaded.has_value()) << to_string(loaded.error());
  expect_same(*loaded, model);
  EXPECT_EQ(loaded->config->embedding_scale, 2.828125);  // the root of 8, as bfloat16 has it
  const auto other = loaded_with([](GgufBuilder& file) {
    file.u32("gemma3.attention.sliding_window_pattern", 2);
    file.f32("gemma3.rope.freq_base_swa", 500.0F);
  });
  ASSERT_TRUE(other.has_value()) << to_string(other.error());
  EXPECT_EQ(other->config->sliding_window.rope_theta, 500.0);
  EXPECT_EQ(other->config.window_of(1), 0U);
  EXPECT_EQ(other->config.window_of(2), 5U);
  expect_error(
      loaded_with([](auto& file) { file.u32("gemma3.attention.sliding_window_pattern", 0); }),
      Errc::malformed, "sliding_window_pattern");
  expect_error(
      loaded_with([](auto& file) { file.list("gemma3.attention.sliding_window_pattern", 7, 0); }),
      Errc::mismatch, "sliding_window describes 0 layers");
}

/// What loading a tiny llama gives when `change` has added to its file.
Result<Model> loaded_with(const Change& change, const std::string& architecture = "llama") {
  const Model model = tiny_model(config_of(literal_of(Head::tied, false)));
  HIPPOCRYPT_TRY(const GgufFile file, file_of(model, architecture, change).parse());
  return load_gguf_model(file);
}

TEST(GgufModel, ReadsRotarySettings) {
  const auto rope = [](const Change& change) { return loaded_with(change)->config.literal(); };
  EXPECT_EQ(rope([](auto&) {}).rope_theta, 10000.0);
  EXPECT_EQ(rope([](auto& f) { f.f32("llama.rope.freq_base", 5e5F); }).rope_theta, 5e5);
  const auto linear = rope([](auto& f) {
    f.text("llama.rope.scaling.type", "linear");
    f.f32("llama.rope.scaling.factor", 4.0F);
  });
  EXPECT_EQ(linear.rope_scaling.kind, RopeScalingKind::linear);
  EXPECT_EQ(linear.rope_scaling.factor, 4.0);
  const auto older = rope([](auto& f) { f.f32("llama.rope.scale_linear", 2.0F); });
  EXPECT_EQ(older.rope_scaling.kind, RopeScalingKind::linear);
  EXPECT_EQ(older.rope_scaling.factor, 2.0);
  const std::vector<float> divisors{1.0F, 2.5F, 8.0F};
  const auto factors = rope([&](auto& f) { f.floats("rope_freqs.weight", {3}, divisors); });
  EXPECT_EQ(factors.rope_scaling.kind, RopeScalingKind::factors);
  EXPECT_EQ(factors.rope_scaling.divisors, divisors);
}

TEST(GgufModel, IgnoresWhatChangesNothing) {
  const auto loaded = loaded_with([](GgufBuilder& file) {
    file.u32("llama.attention.sliding_window", 64);
    file.u32("llama.rope.dimension_count", 6);
    file.u32("llama.expert_count", 0);
    file.text("llama.rope.scaling.type", "none");
    file.f32("llama.attention.max_alibi_bias", 0.0F);
    file.u32("llama.vision.block_count", 1);
    const std::vector<float> table(3);
    file.floats("blk.0.attn_rot_embd.weight", {3}, table);
    file.floats("v.encoder_norm.weight", {3}, table);
  });
  ASSERT_TRUE(loaded.has_value()) << to_string(loaded.error());
  EXPECT_EQ(loaded->config->rope_scaling.kind, RopeScalingKind::none);
}

TEST(GgufModel, ReadsYarnUnderOllamasNamesToo) {
  const auto yarn = [](const std::string& beta, const std::string& weight) {
    const auto loaded = loaded_with([&](GgufBuilder& file) {
      file.text("llama.rope.scaling.type", "yarn");
      file.f32("llama.rope.scaling.factor", 4.0F);
      file.f32("llama.rope.scaling." + beta, 16.0F);
      file.f32("llama.rope.scaling." + weight, 1.0F);
    });
    return loaded.value().config;
  };
  const ModelConfig config = yarn("beta_fast", "mscale_all_dim");
  EXPECT_EQ(config->rope_scaling.high_frequency, 16.0);
  EXPECT_EQ(config->rope_scaling.attention_factor, 1.0);
  EXPECT_EQ(config.fingerprint(), yarn("yarn_beta_fast", "yarn_log_multiplier").fingerprint());
}

TEST(GgufModel, CutsTheContextToASlidingWindow) {
  const auto loaded =
      loaded_with([](auto& file) { file.u32("llama.attention.sliding_window", 16); });
  EXPECT_EQ(loaded->config->max_context, 16u);
}

TEST(GgufModel, NamesEverythingUnsupportedAtOnce) {
  const std::vector<float> one(1);
  expect_error(loaded_with([](auto& file) { file.u32("split.count", 3); }), Errc::unsupported,
               "split over 3 files");
  const auto more = loaded_with([&](GgufBuilder& file) {
    file.text("llama.rope.scaling.type", "yarn");
    file.u32("llama.expert_count", 8);
    file.u32("llama.attention.value_length", 4);
    file.u32("llama.rope.dimension_count", 2);
    file.flag("llama.attention.causal", false);
    file.f32("llama.logit_scale", 2.0F);
    file.f32("llama.attention.of_the_future", 8.0F);
    file.floats("blk.99.attn_q.weight", {1}, one);
    file.floats("blk.0.attn_q_norm.weight", {1}, one);
    file.floats("blk.1.attn_q_norm.weight", {1}, one);
    file.floats("blk.0.attn_output.bias", {1}, one);
    file.floats("cls.weight", {1}, one);
    file.tensor("rope_freqs.weight", {256}, 40, as_bytes("x"));
  });
  for (const char* reason :
       {"rope scaling of type yarn", "a mixture of 8 experts",
        "values with a different length than keys", "a part of each head", "without a causal mask",
        "the setting llama.logit_scale", "tensor attn_q_norm.weight", "tensor attn_output.bias",
        "tensor cls.weight", "the setting llama.attention.of_the_future", "blk.99.attn_q.weight",
        "tensors of type NVFP4 (take the file in another quantisation, such as Q4_K_M)"}) {
    expect_error(more, Errc::unsupported, reason);
  }
  const std::vector<float> divisors(3, 1.0F);
  expect_error(loaded_with([&](GgufBuilder& file) {
                 file.f32("llama.rope.scaling.factor", 2.0F);
                 file.floats("rope_freqs.weight", {3}, divisors);
               }),
               Errc::unsupported, "linear rope scaling together with");
  expect_error(loaded_with([](auto& file) { file.list("llama.attention.sliding_window", 7, 0); }),
               Errc::unsupported, "sliding-window attention");
  expect_error(
      loaded_with([](auto&) {}, "gemma2"), Errc::unsupported,
      "architecture gemma2 (llama, qwen2, qwen3, gemma3, smollm3, granite, phi3 and mistral3 are)");
  expect_error(loaded_with([](auto& file) { file.text("general.type", "adapter"); }),
               Errc::unsupported, "a file of type adapter");
}

TEST(GgufModel, ListsNoMoreThanAFewOfManyForeignTensors) {
  const std::vector<float> one(1);
  const auto loaded = loaded_with([&](GgufBuilder& file) {
    for (int i = 0; i < 200; ++i) file.floats("foreign" + std::to_string(i), {1}, one);
  });
  expect_error(loaded, Errc::unsupported, "foreign100");
  EXPECT_LT(loaded.error().detail.size(), 800u);
}

TEST(GgufModel, RefusesMetadataThatDoesNotFit) {
  const auto changed = [](const char* key, std::uint32_t value) {
    GgufBuilder file;
    file.text("general.architecture", "llama");
    const std::vector<std::pair<std::string, std::uint32_t>> sizes{
        {"block_count", 2},          {"context_length", 64},      {"embedding_length", 8},
        {"feed_forward_length", 10}, {"attention.head_count", 4}, {"attention.head_count_kv", 2},
        {"attention.key_length", 6}};
    for (const auto& [name, size] : sizes) file.u32("llama." + name, name == key ? value : size);
    if (std::string_view{key} != "epsilon") {
      file.f32("llama.attention.layer_norm_rms_epsilon", 1e-6F);
    }
    const std::vector<float> embedding(88);
    file.floats("token_embd.weight", {8, 11}, embedding);
    return load_gguf_model(*file.parse());
  };
  expect_error(changed("epsilon", 0), Errc::malformed, "rms_epsilon is missing");
  expect_error(changed("embedding_length", 9), Errc::mismatch, "token_embd.weight");
  expect_error(changed("attention.head_count", 0), Errc::out_of_range, "heads");
  expect_error(changed("attention.head_count_kv", 3), Errc::out_of_range, "kv_heads");
  expect_error(changed("block_count", 1U << 31), Errc::out_of_range, "blocks");
  expect_error(changed("feed_forward_length", 1U << 17), Errc::not_found, "blk.0.attn_norm.weight");
}

TEST(GgufModel, RefusesTensorsThatDoNotFit) {
  const std::vector<float> values(64);
  const auto with_zeros = [&](const char* name, const std::vector<std::uint64_t>& shape) {
    const std::uint64_t count = shape.size() == 1 ? shape[0] : shape[0] * shape[1];
    return loaded_with(
        [&](auto& file) { file.floats(name, shape, std::span{values}.first(count)); });
  };
  expect_error(with_zeros("rope_freqs.weight", {4}), Errc::mismatch,
               "rope_freqs.weight has shape (4); (3) is needed");
  expect_error(with_zeros("rope_freqs.weight", {3}), Errc::out_of_range, "divisor");
  expect_error(with_zeros("output.weight", {8, 8}), Errc::mismatch, "output.weight");
  expect_error(with_zeros("blk.1.attn_q.bias", {24}), Errc::not_found, "blk.0.attn_q.bias");
  Model model = tiny_model(config_of(literal_of(Head::tied, false)));
  model.base.blocks[1][3](2, 3) = std::numeric_limits<float>::quiet_NaN();
  expect_error(load_gguf_model(*file_of(model, "llama").parse()), Errc::not_finite,
               "blk.1.ffn_down.weight");
  model = tiny_model(config_of(literal_of(Head::tied, false)));
  model.base.blocks[0][0](1, 1) = std::numeric_limits<float>::quiet_NaN();
  expect_error(load_gguf_model(*file_of(model, "llama").parse()), Errc::not_finite,
               "blk.0.attn_q.weight");
}

TEST(GgufModel, OpensAFile) {
  const TemporaryFolder folder;
  const Model model = tiny_model(config_of(literal_of(Head::untied, false)));
  ASSERT_TRUE(
      write_file_atomically(folder / "m.gguf", file_of(model, "llama").build()).has_value());
  expect_loaded(load_gguf_model(*GgufFile::open(folder / "m.gguf")), model);
  expect_error(GgufFile::open(folder / "none.gguf"), Errc::not_found, "none.gguf");
}

}  // namespace gguf_model_test
}  // namespace hippocrypt::model
