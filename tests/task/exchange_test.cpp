#include "task/answers/exchange.hpp"

#include <gtest/gtest.h>

namespace hippocrypt::task::exchange_test {

using notes::Role;

TEST(ExchangeTest, TheLastLearnedAnswerIsAskedAfterAllThatPrecedesIt) {
  notes::Note note;
  note.turns = {{Role::user, "q"},
                {Role::assistant, "first"},
                {Role::assistant, "last"},
                {Role::assistant, "masked", false}};
  const Exchange exchange = last_exchange(note, {});
  EXPECT_EQ(exchange.reference, "last");
  ASSERT_EQ(exchange.asked.size(), 2U);
  EXPECT_EQ(exchange.asked.back().content, "first");
}

TEST(ExchangeTest, AnEmptyAnswerCountsOnlyIfItMeansNone) {
  notes::Note note;
  note.prompt = "q";
  EXPECT_FALSE(last_exchange(note, {}).has_answer);
  note.has_blank_answer = true;
  EXPECT_TRUE(last_exchange(note, {}).has_answer);
}

}  // namespace hippocrypt::task::exchange_test
