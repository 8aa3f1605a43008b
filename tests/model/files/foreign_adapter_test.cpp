// Adapters of PEFT that are more than one rank and one scale for some projections.

#include <gtest/gtest.h>

#include <cmath>

#include "model/files/adapter_fold.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/adapter_names.hpp"
#include "model/files/json.hpp"
#include "model/files/tensor_names.hpp"
#include "tests/model/files/file_fixture.hpp"
#include "tests/model/files/model_fixture.hpp"

namespace hippocrypt::model {
namespace {

class ForeignAdapterTest : public testing::Test {
 protected:
  /// Seeded values under `name`, which are returned.
  Matrix add(const std::string& name, std::size_t rows, std::size_t cols, bool is_vector = false) {
    Matrix matrix{rows, cols};
    for (float& value : matrix.values()) value = static_cast<float>(random_.normal());
    shapes_.push_back(is_vector ? std::vector<std::uint64_t>{rows}
                                : std::vector<std::uint64_t>{rows, cols});
    names_.push_back(name);
    values_.push_back(matrix);
    return matrix;
  }
  /// Both matrices of a module; B·A is returned.
  MatrixT<double> add_pair(const std::string& stem, std::size_t out, std::size_t rank,
                           std::size_t in) {
    const Matrix a = add(stem + ".lora_A.weight", rank, in);
    const Matrix b = add(stem + ".lora_B.weight", out, rank);
    MatrixT<double> product{out, in};
    for (std::size_t r = 0; r < out; ++r) {
      for (std::size_t c = 0; c < in; ++c) {
        for (std::size_t k = 0; k < rank; ++k) product(r, c) += double{b(r, k)} * double{a(k, c)};
      }
    }
    return product;
  }
  /// Writes the folder, with rank 3 and alpha 6 unless `changes` say otherwise, and reads it.
  Result<AdapterFolder> read(const Json& changes = Json::object()) {
    Json config{{"peft_type", "LORA"},
                {"r", 3},
                {"lora_alpha", 6},
                {"target_modules", "all-linear"},
                {"task_type", "CAUSAL_LM"}};
    config.update(changes);
    write_text(folder_ / "adapter_config.json", json_text(config));
    std::vector<NamedTensor> tensors;
    for (std::size_t i = 0; i < names_.size(); ++i) {
      tensors.push_back({names_[i], shapes_[i], values_[i].values()});
    }
    EXPECT_TRUE(write_safetensors(folder_ / "adapter_model.safetensors", tensors));
    return read_adapter_folder(folder_.path());
  }
  /// `before` with the adapter.
  Model folded(const Model& before, const Json& changes = Json::object()) {
    Model model = before;
    const auto adapter = read(changes);
    EXPECT_TRUE(adapter.has_value()) << to_string(adapter.error());
    const Status status = fold_adapter(*adapter, model);
    EXPECT_TRUE(status.has_value()) << to_string(status.error());
    return model;
  }

  const std::string q0_ = "base_model.model.model.layers.0.self_attn.q_proj";
  const std::string down1_ = "base_model.model.model.layers.1.mlp.down_proj";
  SeededSequence random_{11, "foreign adapter"};
  std::vector<std::string> names_;
  std::vector<std::vector<std::uint64_t>> shapes_;
  std::vector<Matrix> values_;
  TemporaryFolder folder_;
};

/// Of the rows of q or down, which come first in their stacked matrices.
void expect_sum(const Matrix& got, const Matrix& before, double scale,
                const MatrixT<double>& product) {
  for (std::size_t r = 0; r < product.rows(); ++r) {
    for (std::size_t c = 0; c < product.cols(); ++c) {
      ASSERT_NEAR(got(r, c), double{before(r, c)} + scale * product(r, c), 1e-5) << r << " " << c;
    }
  }
}

TEST_F(ForeignAdapterTest, RanksAndAlphasByModuleAreExact) {
  const auto q0 = add_pair(q0_, 16, 3, 8);
  const auto down1 = add_pair(down1_, 8, 5, 12);
  const Model before = small_model(small_literal());
  for (const bool root : {false, true}) {
    const Model after = folded(before, {{"use_rslora", root},
                                        {"rank_pattern", {{"down_proj", 5}}},
                                        {"alpha_pattern", {{R"(layers\.\d+\.self_attn.*)", 9}}}});
    const double q_scale = 9 / (root ? std::sqrt(3.0) : 3.0);
    const double down_scale = 6 / (root ? std::sqrt(5.0) : 5.0);
    expect_sum(after.base.blocks[0][0], before.base.blocks[0][0], q_scale, q0);
    expect_sum(after.base.blocks[1][3], before.base.blocks[1][3], down_scale, down1);
    expect_same(after.base.blocks[1][0], before.base.blocks[1][0]);
  }
  const auto lora = load_lora_adapter(folder_.path(), before.config);
  ASSERT_TRUE(lora.has_value()) << to_string(lora.error());
  EXPECT_EQ(lora->config().rank(), 5u);
  expect_error(read(), Errc::mismatch, "does not have rank 3");
  expect_error(read({{"rank_pattern", {{"(?=q)", 5}}}}), Errc::unsupported, "(?=q)");
}

TEST_F(ForeignAdapterTest, DoraGivesEachRowItsLength) {
  const auto product = add_pair(q0_, 16, 3, 8);
  const Matrix lengths = add(q0_ + ".lora_magnitude_vector", 16, 1, true);
  const Model before = small_model(small_literal());
  const Model after = folded(before, {{"use_dora", true}});
  for (std::size_t r = 0; r < 16; ++r) {
    double squares = 0.0;
    const auto sum = [&](std::size_t c) {
      return double{before.base.blocks[0][0](r, c)} + 2.0 * product(r, c);
    };
    for (std::size_t c = 0; c < 8; ++c) squares += sum(c) * sum(c);
    for (std::size_t c = 0; c < 8; ++c) {
      const double wanted = double{lengths(r, 0)} * sum(c) / std::sqrt(squares);
      ASSERT_NEAR(after.base.blocks[0][0](r, c), wanted, 1e-5);
    }
  }
  expect_error(load_lora_adapter(folder_.path(), before.config), Errc::unsupported,
               "hippocrypt merge");
  add_pair(down1_, 8, 3, 12);
  expect_error(read({{"use_dora", true}}), Errc::malformed, "lora_magnitude_vector");
}

TEST_F(ForeignAdapterTest, WholeModulesTakeThePlaceOfTheModels) {
  const Matrix norm = add("base_model.model.model.norm.weight", 8, 1, true);
  const Matrix embedding = add("base_model.model.model.embed_tokens.weight", 11, 8);
  const auto head = add_pair("base_model.model.lm_head", 11, 3, 8);
  for (const bool is_tied : {false, true}) {
    ModelLiteral literal = small_literal();
    literal.tied_head = is_tied;
    const Model before = small_model(literal);
    const Model after = folded(before, {{"modules_to_save", {"embed_tokens", "norm"}}});
    expect_same(after.client.embedding, embedding);
    EXPECT_EQ(after.client.final_norm[3], norm(3, 0));
    EXPECT_FALSE(after.config->tied_head);
    expect_sum(after.client.head, before.client.output_head(), 2.0, head);
  }
}

TEST_F(ForeignAdapterTest, DoraWorksForTheHeadToo) {
  add_pair("base_model.model.lm_head", 11, 3, 8);
  const Matrix lengths = add("base_model.model.lm_head.lora_magnitude_vector", 11, 1, true);
  const Model after = folded(small_model(small_literal()), {{"use_dora", true}});
  double squares = 0.0;
  for (const float value : after.client.head.row(4)) squares += double{value} * double{value};
  EXPECT_NEAR(std::sqrt(squares), std::abs(lengths(4, 0)), 1e-5);
}

TEST_F(ForeignAdapterTest, ATiedHeadFollowsAnEmbeddingThatIsNoCopy) {
  const Matrix embedding = add("base_model.model.model.embed_tokens.weight", 11, 8);
  ModelLiteral literal = small_literal();
  literal.tied_head = true;
  const Model before = small_model(literal);
  expect_same(folded(before).client.output_head(), embedding);
  const Model copied = folded(before, {{"modules_to_save", {"embed_tokens"}}});
  expect_same(copied.client.output_head(), before.client.embedding);
  const Model bound =
      folded(before, {{"modules_to_save", {"embed_tokens"}}, {"ensure_weight_tying", true}});
  expect_same(bound.client.output_head(), embedding);
}

TEST_F(ForeignAdapterTest, SaysWhatDoesNotFitTheModel) {
  add("base_model.model.lm_head.weight", 13, 8);
  Model model = small_model(small_literal());
  expect_error(fold_adapter(*read(), model), Errc::mismatch, "if tokens were added");
  add("base_model.model.score.weight", 2, 8);
  names_.front() = "base_model.model.model.norm.weight";
  shapes_.front() = {104};
  expect_error(fold_adapter(*read(), model), Errc::mismatch, "model's is (8)");
  names_.front() = "base_model.model.model.x.weight";
  expect_error(fold_adapter(*read(), model), Errc::mismatch, "does not have");
}

TEST_F(ForeignAdapterTest, SaysTheWayOutForOtherFiles) {
  add_pair(q0_, 16, 3, 8);
  ASSERT_TRUE(read().has_value());
  std::filesystem::rename(folder_ / "adapter_model.safetensors", folder_ / "adapter_model.bin");
  expect_error(read_adapter_folder(folder_.path()), Errc::unsupported,
               "save it again, which writes adapter_model.safetensors");
  write_text(folder_ / "adapter_config.json", R"({"lora_parameters": {"rank": 8}})");
  expect_error(read_adapter_folder(folder_.path()), Errc::unsupported, "mlx_lm.fuse");
}

TEST(AdapterNames, AreTheSamePathWhateverWrappedTheModel) {
  const std::string path = "model.layers.3.self_attn.q_proj";
  for (const char* name :
       {"base_model.model.model.layers.3.self_attn.q_proj.lora_A.weight",
        "base_model.model.layers.3.self_attn.q_proj.lora_A.default.weight",
        "model.layers.3.self_attn.q_proj.lora_A.weight",
        "module._orig_mod.base_model.model.model.layers.3.self_attn.q_proj.lora_A.weight",
        "base_model.model.model.language_model.layers.3.self_attn.q_proj.lora_A.weight"}) {
    const auto parsed = parse_adapter_name(name);
    ASSERT_TRUE(parsed.has_value()) << name;
    EXPECT_EQ(parsed->path, path) << name;
    EXPECT_EQ(parsed->part, AdapterPart::lora_a) << name;
  }
  for (const char* name : {"base_model.model.lm_head.modules_to_save.default.weight",
                           "base_model.model.lm_head.base_layer.weight", "lm_head.weight"}) {
    EXPECT_EQ(parse_adapter_name(name)->path, "lm_head.weight") << name;
    EXPECT_EQ(parse_adapter_name(name)->part, AdapterPart::whole) << name;
  }
  for (const char* name : {"", ".", "weight", "x.lora_A", "x.lora_A.a.b.weight",
                           "model.embed_tokens.lora_embedding_A"}) {
    EXPECT_FALSE(parse_adapter_name(name).has_value()) << name;
  }
}

}  // namespace
}  // namespace hippocrypt::model
