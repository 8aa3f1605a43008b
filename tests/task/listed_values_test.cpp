// What the lists of an answer add to its training and to its decoding.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/tokenizer/bpe_trainer.hpp"
#include "task/generation/chosen_tokens.hpp"
#include "task/generation/mentioned_values.hpp"

namespace hippocrypt::task::listed_values_test {

using ::testing::ElementsAre;
using ::testing::FloatEq;
using ::testing::Lt;

TaskConfig harm_and_toy() {
  TaskConfig task{.type = "generation", .answer_column = "{harm}; {toy}"};
  task.answer_values.edit() = {"harm=burn", "harm=bruise", "toy=ball", "toy=balloons (any size)",
                               "toy=trampolines"};
  return task;
}

/// Has a token for each byte, and no other.
model::Tokenizer byte_tokenizer() {
  const std::vector<std::string_view> texts{"a"};
  return model::train_bpe(texts, 256, {}).value();
}

/// Returns the characters that are learned, whichever the prompt is.
std::string always_learned(const TaskConfig& task, const std::string& answer) {
  const model::Tokenizer tokenizer = byte_tokenizer();
  const TokenIds tokens = tokenizer.encode(answer).value();
  std::string shown = answer;
  std::vector<bool> is_ever_learned(answer.size());
  for (model::TokenId prompt = 0; prompt < 100; ++prompt) {
    const auto learned = learned_answer_tokens(AnswerForm{task}, tokenizer, {prompt}, tokens);
    for (std::size_t i = 0; i < shown.size(); ++i) {
      if (learned.at(i)) {
        is_ever_learned[i] = true;
      } else {
        shown[i] = '_';
      }
    }
  }
  EXPECT_THAT(is_ever_learned, ::testing::Each(true));
  return shown;
}

TEST(ListedValuesTest, EveryChoiceIsLearnedAndOnlySomeForcedTokens) {
  TaskConfig task = harm_and_toy();
  EXPECT_EQ(always_learned(task, "burn; balloons (any size)"), "bu____b___o______________");
  EXPECT_EQ(always_learned(task, "; trampolines"), ";_t__________");
  task.answer_values.edit() = {"toy=ball", "toy=bat"};
  EXPECT_EQ(always_learned(task, "any harm; ball"), "any harm;_b_l_");
}

TEST(ListedValuesTest, AConfidenceCountsOnlyTheChoicesOfItsField) {
  const model::Tokenizer tokenizer = byte_tokenizer();
  const TokenIds tokens = tokenizer.encode("burn; trampolines").value();
  std::vector<model::TokenScore> scores;
  for (const model::TokenId token : tokens)
    scores.push_back({.chosen = {token, -9}, .likeliest = {}, .share_of_choices = 0.5F});
  EXPECT_THAT(field_confidences(AnswerForm{harm_and_toy()}, tokenizer, scores),
              ElementsAre(0.25, 0.5));
}

std::vector<float> biases(std::string_view input, std::string_view text,
                          const std::vector<std::string_view>& next) {
  const MentionedValues mentions{harm_and_toy()};
  std::vector<float> logits(next.size());
  mentions.bias_for(input, 3)(text, next, logits);
  return logits;
}

TEST(ListedValuesTest, TokensThatLeaveAMentionedValueLose) {
  const auto kept = FloatEq(0);
  const auto lost = Lt(0);
  EXPECT_THAT(biases("Bruised on a TRAMPOLINE", "", {"b", "br", "bu", ";", ""}),
              ElementsAre(kept, kept, lost, lost, lost));
  EXPECT_THAT(biases("Bruised on a TRAMPOLINE", "burn;", {" tramp", " ball", ""}),
              ElementsAre(kept, lost, lost));
  EXPECT_THAT(biases("hit by a ball", "burn; ball", {"", "oons"}), ElementsAre(kept, lost));
  EXPECT_THAT(biases("a balloon burst", "burn; ball", {"", "oons"}), ElementsAre(lost, kept));
  EXPECT_THAT(biases("fell at home", "burn;", {" tramp", " ball"}), ElementsAre(kept, kept));
}

TEST(ListedValuesTest, ANegatedMentionGainsNothing) {
  const auto favours_bruise = [](std::string_view input) {
    return biases(input, "", {"bu"}).front() < 0;
  };
  for (const char* input : {"no bruise", "Without sign of a bruise", "fell; denies bruises"})
    EXPECT_FALSE(favours_bruise(input)) << input;
  for (const char* input : {"no LOC, dx: bruise", "No pain. A bruise", "No bruise. Now a bruise"})
    EXPECT_TRUE(favours_bruise(input)) << input;
}

TEST(ListedValuesTest, AValueLosesTheSameInOneTokenOrInSeveral) {
  const std::string_view input = "a balloon on the trampoline";
  EXPECT_FLOAT_EQ(
      biases(input, "burn;", {" ballo"}).front(),
      biases(input, "burn;", {" b"}).front() + biases(input, "burn; b", {"allo"}).front());
  EXPECT_LT(biases(input, "burn;", {" ballo"}).front(), 0);
}

}  // namespace hippocrypt::task::listed_values_test
