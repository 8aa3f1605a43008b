#include "inference/review/review_queue.hpp"

#include <gtest/gtest.h>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::app::review_queue_test {

TEST(ReviewQueueTest, TwoReviewersGetDifferentCasesAndCannotOverwriteEachOther) {
  const test_support::TemporaryFolder folder;
  const auto file = folder.path() / review_file_name;
  const ReviewField site{"site", false, {"lung", "colon"}, {"", ""}};
  ReviewQueue first = ReviewQueue::store(file, {"model", "", {site}}).value();
  std::vector<ReviewCase> cases{{.key = "a", .fields = {AskedField{"site"}}},
                                {.key = "b", .fields = {AskedField{"site"}}}};
  ASSERT_TRUE(first.add(cases));
  ReviewQueue second = ReviewQueue::open(file).value();
  EXPECT_NE(first.show_next().value(), second.show_next().value());

  ASSERT_TRUE(first.decide("a", "site", {"lung"}));
  EXPECT_EQ(second.decide("a", "site", {"colon"}).error().code, Errc::unavailable);
  EXPECT_EQ(second.decide("b", "site", {"liver"}).error().code, Errc::invalid_config);
  ASSERT_TRUE(second.add(cases));
  EXPECT_EQ(cases[0].decisions["site"], std::vector<std::string>{"lung"});
  EXPECT_EQ(second.counts().value()["waiting"], 1);
  EXPECT_EQ(ReviewQueue::store(file, {"other", "", {site}}).error().code, Errc::mismatch);
}

}  // namespace hippocrypt::app::review_queue_test
