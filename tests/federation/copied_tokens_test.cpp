#include "federation/client/training/copied_tokens.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hippocrypt::federation {
namespace {

using ::testing::ElementsAre;
using ::testing::FloatNear;
using ::testing::Pointwise;

task::TokenSequence input_and_answer(const std::vector<std::uint32_t>& input,
                                     const std::vector<std::uint32_t>& answer) {
  task::TokenSequence sequence{input, std::vector<bool>(input.size(), false)};
  sequence.tokens.insert(sequence.tokens.end(), answer.begin(), answer.end());
  sequence.learned.resize(sequence.size(), true);
  return sequence;
}

std::vector<std::size_t> copied_places(const task::TokenSequence& sequence) {
  const std::vector<bool> copied = copied_tokens(sequence);
  std::vector<std::size_t> places;
  for (std::size_t t = 0; t < copied.size(); ++t) {
    if (copied[t]) places.push_back(t);
  }
  return places;
}

TEST(CopiedTokens, AreRunsOfThreeThatTheInputHas) {
  const std::vector<std::uint32_t> input{1, 2, 3, 4, 5};
  EXPECT_THAT(copied_places(input_and_answer(input, {9, 1, 2, 3, 4, 9, 0})),
              ElementsAre(6, 7, 8, 9));
  EXPECT_THAT(copied_places(input_and_answer(input, {1, 2, 9, 4, 3, 2, 0})), ElementsAre());
  // The answer's own repeats are no copies, and neither is its end.
  EXPECT_THAT(copied_places(input_and_answer(input, {7, 8, 9, 7, 8, 9, 0})), ElementsAre());
  EXPECT_THAT(copied_places(input_and_answer(input, {9, 3, 4, 5})), ElementsAre());
}

TEST(CopiedTokens, TakeWeightFromTheOthersWithOrWithoutTheInput) {
  task::TokenSequence sequence = input_and_answer({1, 2, 3, 4}, {9, 8, 1, 2, 3, 0});
  sequence.input_tokens = 3;
  const auto weights_of = [&sequence](const task::TokenSequence& packed) {
    model::Batch batch;
    append_sequences(batch, {packed}, 3);
    weigh_copied_tokens(sequence, 4, batch.loss_weight);
    return batch.loss_weight;
  };
  EXPECT_THAT(weights_of(sequence),
              Pointwise(FloatNear(1e-6F), std::vector<float>{0, 0, 0, 4, 1, 4, 4, 4, 1, 0}));
  EXPECT_THAT(weights_of(sequence.adapted_part()),
              Pointwise(FloatNear(1e-6F), std::vector<float>{4, 1, 4, 4, 4, 1, 0}));
}

TEST(CopiedTokens, GiveAUnitAShareOfAtMostOne) {
  const task::TokenSequence copies = input_and_answer({1, 2, 3}, {1, 2, 3, 0});
  EXPECT_EQ(copied_share(std::vector{input_and_answer({1, 2, 3}, {4, 5, 6, 0})}), 0);
  EXPECT_EQ(copied_share(std::vector{copies}), 0.5);
  EXPECT_EQ(copied_share(std::vector(50, copies)), 1);
}

}  // namespace
}  // namespace hippocrypt::federation
