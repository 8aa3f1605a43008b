#include <gtest/gtest.h>

#include "model/inference/sequence_output.hpp"
#include "model/tokenizer/bpe_trainer.hpp"

namespace hippocrypt::model::loop_guard_test {

std::string times(int count, const std::string& text) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

/// Returns what a sink receives of an answer that is written token by token.
std::string streamed(const std::string& prompt, const std::string& answer,
                     FinishReason reason = FinishReason::stop) {
  const std::vector<std::string_view> texts{answer, answer};
  const Tokenizer tokenizer = train_bpe(texts, 400, {}).value();
  std::vector<TokenId> received;
  const auto sink = [&received](std::size_t, TokenId token) {
    received.push_back(token);
    return true;
  };
  const GenerationRequest request{tokenizer.encode(prompt).value(),
                                  {.decoding = {.loop_guard = true}, .tokenizer = &tokenizer},
                                  sink};
  SequenceOutput output{request, 0};
  const auto tokens = tokenizer.encode(answer).value();
  GeneratedSequence written;
  while (!output.has_ended()) {
    written.tokens.push_back(tokens.at(written.tokens.size()));
    if (written.tokens == tokens) written.reason = reason;
    output.follow(written);
  }
  const GeneratedSequence kept = output.finish(written);
  EXPECT_EQ(kept.tokens, received);
  EXPECT_EQ(kept.reason, received == tokens ? reason : FinishReason::loop);
  return tokenizer.decode(received).value();
}

TEST(LoopGuardTest, ALoopEndsAfterItsFirstWholeSentenceOrClause) {
  EXPECT_EQ(streamed("Ask.", "The heart is normal." + times(30, " The lung is normal.")),
            "The heart is normal. The lung is normal.");
  EXPECT_EQ(streamed("Ask.", "left ear clear" + times(30, ", right ear clear")),
            "left ear clear, right ear clear");
}

TEST(LoopGuardTest, SentencesThatWereRepeatedJustBeforeALoopGoWithIt) {
  EXPECT_EQ(streamed("Ask.", times(30, "He is well. ")), "He is well.");
  EXPECT_EQ(streamed("Ask.", "No pain. No fever. No pain. No fever." + times(40, " No pain.")),
            "No pain. No fever.");
}

TEST(LoopGuardTest, AnAnswerMayRepeatAsOftenAsItsInput) {
  const std::string answer = "Log:" + times(20, " One dose was given.");
  EXPECT_EQ(streamed(times(20, "one dose was given\n"), answer), answer);
  EXPECT_EQ(streamed(times(20, "At noon, one dose was given. "), answer), answer);
  EXPECT_EQ(streamed(times(3, "One dose was given.\n"), answer),
            "Log:" + times(3, " One dose was given."));
}

TEST(LoopGuardTest, ListsOfSimilarItemsStayWhole) {
  std::string answer = times(6, "negative, ");
  for (int day = 1; day < 20; ++day)
    answer += "On day " + std::to_string(day) + ", the wound was clean, dry and without redness. ";
  EXPECT_EQ(streamed("Ask.", answer), answer);
}

TEST(LoopGuardTest, OneRepeatCountsOnlyAtTheTokenLimit) {
  const std::string sentence = " She has had a dry cough for many weeks.";
  const std::string answer = "Seen." + times(2, sentence);
  EXPECT_EQ(streamed("Ask.", answer), answer);
  EXPECT_EQ(streamed("Ask.", answer, FinishReason::max_tokens), "Seen." + sentence);
}

}  // namespace hippocrypt::model::loop_guard_test
