#include "clinical/review/review_queue.hpp"

#include <gtest/gtest.h>

#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::app::review_queue_test {

using Values = std::vector<std::string>;
using Notes = std::vector<std::pair<std::string, std::string>>;  // IDs and texts

constexpr CaseNaming whole{.by_case = true, .has_note_ids = true};
constexpr CaseNaming by_note{.by_case = false, .has_note_ids = true};

class ReviewQueueTest : public testing::Test {
 protected:
  /// Adds the case of a patient, with its site open unless the model is sure.
  ReviewCase add(const std::string& patient, const Notes& notes, const CaseNaming& naming = whole,
                 bool is_sure = false) {
    ReviewCase one{.key = patient, .patient = patient, .case_id = patient};
    for (const auto& [id, text] : notes) {
      one.notes.push_back({id, text, "digest of " + text});
      one.key += text;
    }
    (is_sure ? one.other_fields : one.fields).push_back({"site"});
    locate_case(one, naming);
    EXPECT_TRUE(queue_.add({&one, 1}));
    return one;
  }

  void decide(const ReviewCase& one, const std::string& value) {
    const Values replaced = queue_.find(one.key).value().decisions["site"];
    ASSERT_TRUE(queue_.decide(one.key, {"site", {value}, "Ada"}, replaced));
  }

  int waiting() { return queue_.counts().value()["waiting"]; }

  test_support::TemporaryFolder folder_;
  std::filesystem::path file_ = folder_.path() / review_file_name;
  ReviewField site_{"site", false, {"lung", "colon"}, {"", ""}};
  ReviewQueue queue_ = ReviewQueue::store(file_, {"model", "", {site_}}).value();
};

TEST_F(ReviewQueueTest, TwoReviewersGetDifferentCasesAndCannotOverwriteEachOther) {
  const ReviewCase a = add("a", {{"1", "Lung."}}), b = add("b", {{"2", "Colon."}});
  ReviewQueue second = ReviewQueue::open(file_).value();
  EXPECT_NE(queue_.show_next().value(), second.show_next().value());
  decide(a, "lung");
  EXPECT_EQ(second.decide(a.key, {"site", {"colon"}}).error().code, Errc::unavailable);
  EXPECT_EQ(second.decide(b.key, {"site", {"liver"}}).error().code, Errc::invalid_config);
  EXPECT_EQ(add("a", {{"1", "Lung."}}).decisions["site"], Values{"lung"});
  EXPECT_EQ(waiting(), 1);
}

TEST_F(ReviewQueueTest, ANewModelOfTheTaskSharesTheFileAndAnotherTaskDoesNot) {
  decide(add("a", {{"1", "Lung."}}), "lung");
  const ReviewField wider{"site", false, {"breast", "lung"}, {"", ""}};
  ReviewQueue next = ReviewQueue::store(file_, {"next", "", {wider}}).value();
  EXPECT_EQ(next.counts().value()["reviewed"], 1);
  EXPECT_EQ(next.fields().at(0).values, (Values{"lung", "colon", "breast"}));
  EXPECT_EQ(ReviewQueue::open(file_, "model").value().model().identity, "model");
  const ReviewField other{"site", false, {"ward", "clinic"}, {"", ""}};
  EXPECT_EQ(ReviewQueue::store(file_, {"other", "", {other}}).error().code, Errc::mismatch);
}

TEST_F(ReviewQueueTest, ADecidedCaseWithNewTextKeepsItsValueAndWaitsOnce) {
  decide(add("0042", {{"1", "Lung."}}), "lung");
  add("42", {{"1", "Lung. Signed."}}, whole, true);
  ReviewCase one = add("42", {{"1", "Lung. Signed."}, {"2", "Addendum."}}, whole, true);
  EXPECT_EQ(one.decisions["site"], Values{"lung"});
  EXPECT_EQ(one.changed, Values{"site"});
  EXPECT_EQ(queue_.earlier_notes(one).value().at(0).text, "Lung.");
  add("0042", {{"1", "Lung."}});  // An old export does not hide the change.
  EXPECT_EQ(queue_.find(queue_.show_next().value()).value().key, one.key);
  EXPECT_EQ(waiting(), 1);
  decide(one, "colon");
  EXPECT_EQ(waiting(), 0);
  const ReviewCase old = add("0042", {{"1", "Lung."}});
  ASSERT_EQ(old.history.size(), 2U);
  EXPECT_EQ(old.history[0].values, Values{"lung"});
  EXPECT_EQ(old.decisions.at("site"), Values{"colon"});
}

TEST_F(ReviewQueueTest, ANoteThatStatesNothingDoesNotBlankItsCase) {
  const ReviewCase first = add("a", {{"1", "Lung."}}, by_note);
  const ReviewCase second = add("a", {{"2", "Pending."}}, by_note);
  decide(first, "lung");
  decide(second, value_not_stated);
  EXPECT_EQ(add("a", {{"2", "Pending."}}, by_note).decisions["site"], Values{value_not_stated});
  ReviewCase both = add("a", {{"1", "Lung."}, {"2", "Pending."}});
  EXPECT_EQ(both.decisions["site"], Values{"lung"});
  EXPECT_FALSE(both.is_waiting());
}

TEST_F(ReviewQueueTest, ASureNoteDoesNotEndTheWaitOfAnother) {
  add("a", {{"1", "Unclear."}});
  add("a", {{"2", "Lung."}}, whole, true);
  EXPECT_EQ(waiting(), 1);
  add("a", {{"1", "Unclear."}, {"2", "Lung."}}, whole, true);
  EXPECT_EQ(waiting(), 0);
}

TEST_F(ReviewQueueTest, ATypedValueIsOneShortLineWithoutMarks) {
  const ReviewCase one = add("a", {{"1", "Liver."}});
  for (const std::string& bad :
       Values{"", " liver", "a\nb", "\xFF", std::string(201, 'a'), "hippocrypt-model:not-private"})
    EXPECT_FALSE(queue_.decide(one.key, {"site", {bad}}, {}, true)) << bad;
  EXPECT_TRUE(queue_.decide(one.key, {"site", {"=liver"}}, {}, true));
}

TEST_F(ReviewQueueTest, TheListIsSearchedAndFiltered) {
  for (const char* patient : {"P_1", "P21", "Q1"}) add(patient, {{"n", "Text."}});
  decide(add("Q1", {{"n", "Text."}}), "colon");
  EXPECT_EQ(queue_.list({}).value().total, 2U);
  EXPECT_EQ(queue_.list({.search = "p_"}).value().cases.at(0).patient, "P_1");
  EXPECT_EQ(queue_.list({.search = "p_"}).value().total, 1U);
  EXPECT_EQ(queue_.list({.state = "all", .search = "ada"}).value().cases.at(0).patient, "Q1");
  EXPECT_EQ(queue_.list({.field = "grade"}).value().total, 0U);
  EXPECT_EQ(queue_.list({.offset = 1}).value().cases.at(0).patient, "P21");
  EXPECT_FALSE(queue_.list({.state = "1 OR 1"}));
}

}  // namespace hippocrypt::app::review_queue_test
