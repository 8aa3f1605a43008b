// The output head can work on every token, so that its time does not show how many are learned.

#include <gtest/gtest.h>

#include <cmath>

#include "math_support.hpp"
#include "model/transformer/head.hpp"

namespace hippocrypt::model {
namespace unlearned_tokens_test {

TEST(Head, WorksOnUnlearnedTokensWhenAskedAndGivesTheSameResult) {
  const Model model = tiny_model(config_of(tiny_literal()));
  Batch batch;
  append_sequence(batch, {1, 2, 3, 4, 5}, {false, false, false, true, true}, 0.5F);
  Matrix x = embed<float>(model.client.head_table(), batch.tokens), skipping, all;
  x(0, 0) = NAN;  // It shows in the gradient only if the head works on this unlearned token.
  const auto expected = head_loss<float>(model.client.head_table(), x, batch, {&skipping});
  batch.head_takes_all = true;
  const auto found = head_loss<float>(model.client.head_table(), x, batch, {&all});
  EXPECT_EQ(found.nll, expected.nll);
  EXPECT_EQ(found.weighted_nll, expected.weighted_nll);
  EXPECT_EQ(found.predicted, 2U);
  EXPECT_EQ(skipping(0, 0), 0);
  EXPECT_TRUE(std::isnan(all(0, 0)));
  for (std::size_t t = 1; t < x.cols(); ++t) EXPECT_EQ(all(1, t), skipping(1, t)) << t;
}

}  // namespace unlearned_tokens_test
}  // namespace hippocrypt::model
