// The head for assertions, and what tables and scores make of its decisions.

#include "clinical/extraction/assertion.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "clinical/extraction/assertion_scores.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "task/config/assertion_outputs.hpp"

namespace hippocrypt::task {
namespace assertion_test {

using testing::ElementsAre;
using testing::FieldsAre;

class AssertionHeadTest : public testing::Test {
 protected:
  AssertionHeadTest() {
    for (std::size_t at = 0; at < text.size(); at = text.find(' ', at) + 1)
      cut.words.push_back({{at, text.find(' ', at)}});
    cut.windows = {{0, 6}, {6, 7}};
    std::ranges::fill(logits.values(), assertion_offset);
  }

  const std::string text = "No old stroke. Fever and no cough ";
  const TaskConfig task{.type = "assertion", .assertions = {"past", "absent"}};
  const HeadLayout layout = head_layout(task);
  WordWindows cut;
  Matrix logits{7, layout.outputs()};
};

TEST_F(AssertionHeadTest, GradientMatchesFiniteDifferences) {
  std::vector<std::uint8_t> targets(7 * layout.targets());
  const std::vector<notes::Mention> marked{
      {"absent_a", "", {{3, 13}}}, {"b", "", {{15, 20}}}, {"past_a", "", {{25, 33}}}};
  set_assertion_targets(task, {}, text, cut, marked, targets);
  for (std::size_t i = 0; i < logits.size(); ++i)
    logits.values()[i] += std::sin(static_cast<float>(i));
  Matrix gradient = logits;
  assertion_loss(layout, targets, gradient.view());
  ASSERT_EQ(head_output_names(task)[5], "absent:before");
  EXPECT_LT(gradient(0, 5), 0);
  EXPECT_GT(gradient(0, 2), 0);
  EXPECT_THAT(std::vector(&gradient(6, 1), &gradient(6, 6) + 1), testing::Each(0));
  for (std::size_t row = 0; row < logits.rows(); ++row) {
    for (std::size_t output = 1; output < logits.cols(); ++output) {
      const auto loss = [&](float change) {
        Matrix changed = logits;
        changed(row, output) += change;
        return assertion_loss(layout, targets, changed.view());
      };
      EXPECT_NEAR(4 * (loss(0.125F) - loss(-0.125F)), static_cast<double>(gradient(row, output)),
                  1e-3);
    }
  }
}

TEST_F(AssertionHeadTest, ACueReachesNeitherTheNextSentenceNorTheNextWindow) {
  logits(0, 5) = logits(5, 5) = assertion_offset + 100;
  std::vector<notes::Mention> facts{{"family_a", "", {{7, 13}}, 1},
                                    {"absent_b", "", {{15, 20}}, 0.25},
                                    {"b", "", {{15, 20}}, 0.5},
                                    {"c", "", {{28, 33}}, 1},
                                    {"past_d", "", std::nullopt, 1}};
  decide_assertions(task, text, cut, logits, facts);
  std::string kinds;
  for (const notes::Mention& one : facts) kinds += one.kind + ' ';
  ASSERT_EQ(kinds, "absent_family_a b c past_d ");
  EXPECT_EQ(facts[1].confidence, 0.5);
}

TEST(AssertionTest, PrefixesHaveAFixedOrderAndLeaveAKind) {
  EXPECT_EQ(asserted_kind("past_x", ~0U),
            "absent_possible_conditional_hypothetical_family_nonpatient_past_x");
  EXPECT_EQ(bare_kind("absent_past_x"), "x");
  EXPECT_EQ(bare_kind("past_absent_x"), "absent_x");
  for (const std::string_view kind : {"absent_", "pasta", ""}) EXPECT_EQ(bare_kind(kind), kind);
}

TEST(AssertionTest, OnlyAModelThatLearnedAbsenceSaysPresent) {
  const TaskConfig prefixed{.kinds = {"absent_a", "a", "past_b", "b"}};
  const TaskConfig apart{.kinds = {"b"}, .assertions = {"absent", "past"}};
  const auto text = [](const TaskConfig& task, const char* kind) {
    return assertion_text(kind, assertions_taught_by(task, kind));
  };
  EXPECT_EQ(text(prefixed, "a"), "present");
  EXPECT_EQ(text(prefixed, "b"), "unknown");
  EXPECT_EQ(text({}, "a"), "unknown");
  EXPECT_EQ(text(apart, "b"), "present");
  EXPECT_EQ(text(apart, "absent_past_b"), "absent+past");
  EXPECT_EQ(predicted_kinds({prefixed}), prefixed.kinds);
  EXPECT_THAT(predicted_kinds({apart}), ElementsAre("b", "absent_b", "past_b", "absent_past_b"));
}

TEST(AssertionTest, OnlyMentionsThatWereFoundAreScored) {
  const std::vector<notes::Mention> marked{{"absent_a", "", {{0, 5}}},
                                           {"absent_a", "", {{6, 9}}},
                                           {"a", "", {{10, 15}}},
                                           {"a", "", {{20, 25}}}};
  const std::vector<notes::Mention> found{{"absent_past_a", "", {{2, 5}}, 1},
                                          {"absent_b", "", {{6, 9}}, 1},
                                          {"absent_a", "", {{10, 15}}, 1},
                                          {"a", "", {{20, 25}}, 0.1}};
  AssertionCounts counts;
  counts.add(marked, found, 0.3);
  EXPECT_EQ(counts.compared, 2U);
  EXPECT_THAT(counts.by_assertion["absent"], FieldsAre(1, 2, 1, 0));
  EXPECT_THAT(counts.by_assertion["past"], FieldsAre(0, 1, 0, 0));
  EXPECT_THAT(counts.by_assertion["present"], FieldsAre(1, 0, 0, 0));
}

}  // namespace assertion_test
}  // namespace hippocrypt::task
