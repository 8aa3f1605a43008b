#include "clinical/review/triage.hpp"

#include <gtest/gtest.h>

#include "clinical/pipeline/case_labels.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::app::triage_test {

class TriageTest : public testing::Test {
 protected:
  /// The held-out answers above 0.8 were right, and all others wrong.
  ReviewQueue queue() const {
    ReviewedModel model{"model", "", {{"label", false, task_.labels, {"", ""}}}};
    auto& answers = model.by_case.of_fields.emplace_back();
    for (int i = 0; i < 500; ++i) answers.push_back({0.5 + i / 1000.0, i > 300});
    return ReviewQueue::store(folder_.path() / review_file_name, model).value();
  }

  NoteResult answer(double lung, bool by_case = true, double sampling_rate = 0) const {
    NoteResult result{{.probabilities = {lung, 1 - lung}}, &note_};
    choose_labels(task_, result);
    EXPECT_TRUE(Triage(task_, {0.9}, sampling_rate, queue()).apply({&result, 1}, {by_case}));
    return result;
  }

  test_support::TemporaryFolder folder_;
  task::TaskConfig task_{.type = "classification", .labels = {"lung", "colon"}};
  notes::Note note_{"p", "n", "", "A tumour."};
};

TEST_F(TriageTest, AnUnsureFieldWaitsUntilAReviewerDecides) {
  EXPECT_EQ(answer(0.95).labels.at(0).label, "lung");
  EXPECT_EQ(queue().counts().value()["waiting"], 0);
  EXPECT_TRUE(answer(0.7).labels.empty());
  ASSERT_TRUE(queue().decide(queue().show_next().value(), {"label", {"colon"}}));
  const NoteResult decided = answer(0.7);
  EXPECT_FALSE(decided.is_open(0));
  EXPECT_EQ(decided.labels.at(0).label, "colon");
}

TEST_F(TriageTest, TheThresholdOfCasesDoesNotAnswerSingleNotes) {
  EXPECT_TRUE(answer(0.99, false).is_open(0));
}

TEST_F(TriageTest, ARandomCheckKeepsItsAnswer) {
  EXPECT_EQ(answer(0.95, true, 1).labels.size(), 1U);
  EXPECT_EQ(queue().counts().value()["waiting_checks"], 1);
}

}  // namespace hippocrypt::app::triage_test
