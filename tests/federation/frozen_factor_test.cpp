#include "federation/adapter/frozen_factor.hpp"

#include <gtest/gtest.h>

#include <cmath>

#include "base/base64.hpp"
#include "federation/client/training/factor_fit.hpp"

namespace hippocrypt::federation {
namespace {

/// Has one factor A of 2 rows and 4 inputs.
model::LoraAdapter adapter_with_one_matrix() {
  model::ModelLiteral literal;
  literal.vocab = literal.hidden = literal.ffn = literal.max_context = 4;
  literal.blocks = literal.heads = literal.kv_heads = 1;
  const auto shape = model::ModelConfig::create(literal).value();
  return {shape, model::LoraConfig::create({2, 2.0, {model::LoraTarget::q}}, shape).value()};
}

TEST(FrozenFactor, AnyBytesGiveExactAndBoundedValues) {
  model::LoraAdapter adapter = adapter_with_one_matrix();
  const std::string bytes{"\x00\x80\x7F\x01\xFF\xFF\x01\x00\x02\xFE", 10};
  ASSERT_TRUE(load_frozen_factor({"0.q_proj=" + encode_base64_url(bytes)}, adapter));
  const std::span<const float> values = adapter.at(0, 0).a.values();
  EXPECT_EQ(std::vector(values.begin(), values.end()),
            (std::vector<float>{-128, 127, 1, -1, 0x1p-100F, 0, 0x1p-99F, -0x1p-99F}));
  EXPECT_FALSE(load_frozen_factor({"0.k_proj=" + encode_base64_url(bytes)}, adapter));
  EXPECT_FALSE(load_frozen_factor({"0.q_proj=" + encode_base64_url(bytes.substr(1))}, adapter));
}

TEST(FrozenFactor, FollowsTheLargestGradientsAtAnyScale) {
  for (const float scale : {0.01F, 100.0F}) {
    // Six examples lie along input 3, three along input 1, and a very long one along input 0.
    Matrix sketches{10, 8};
    for (std::size_t i = 0; i < 9; ++i) sketches(i, i < 6 ? 3 : 1) = scale;
    model::LoraAdapter fitted = adapter_with_one_matrix(), stored = fitted;
    EXPECT_FALSE(fit_frozen_factor(sketches, fitted));
    sketches(9, 0) = 50 * scale;
    ASSERT_TRUE(fit_frozen_factor(sketches, fitted));
    ASSERT_TRUE(load_frozen_factor(frozen_factor_entries(fitted), stored));
    const Matrix& a = stored.at(0, 0).a;
    const auto frequent = static_cast<double>(a(0, 3) * scale),
               rare = static_cast<double>(a(1, 1) * scale);
    EXPECT_NEAR(0.6 * frequent * frequent + 0.3 * rare * rare, 1, 0.02);
    EXPECT_GT(std::abs(rare), 1.1 * std::abs(frequent));
    EXPECT_EQ(std::abs(a(0, 0)) + std::abs(a(1, 0)), 0);
  }
}

}  // namespace
}  // namespace hippocrypt::federation
