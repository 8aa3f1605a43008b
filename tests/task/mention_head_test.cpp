// The loss and the decoding of a head for whole mentions, and what is not annotated.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>
#include <map>

#include "clinical/classification/label_scores.hpp"
#include "clinical/heads/assertion_head.hpp"
#include "clinical/heads/head_mentions.hpp"
#include "clinical/heads/mention_loss.hpp"
#include "task/config/assertion_outputs.hpp"
#include "task/config/mention_outputs.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::task {
namespace mention_head_test {

using testing::Each;
using testing::ElementsAre;
using Runs = std::vector<std::pair<std::size_t, std::size_t>>;

TaskConfig task_of_kinds(std::vector<std::string> kinds) {
  return {.type = "extraction", .kinds = std::move(kinds), .tagging = Tagging::mentions};
}

/// Returns an untrained head's logits, moved by up to `spread`.
Matrix varied_logits(const TaskConfig& task, std::size_t rows, float spread) {
  const std::vector<float> biases = initial_head_biases(task);
  Matrix logits{rows, biases.size()};
  for (std::size_t i = 0; i < logits.size(); ++i)
    logits.values()[i] = biases[i % biases.size()] + spread * std::sin(static_cast<float>(i * i));
  return logits;
}

/// Returns every set of mentions in six words, of which the fifth opens a window.
std::vector<Runs> all_sequences() {
  std::vector<Runs> all;
  for (std::size_t tags = 0; tags < 729; ++tags) {
    Runs runs;
    bool is_valid = true;
    for (std::size_t w = 0, rest = tags; w < 6; ++w, rest /= 3) {
      if (rest % 3 == begin_tag) runs.emplace_back(w, w + 1);
      if (rest % 3 == inside_tag) is_valid &= w != 4 && !runs.empty() && runs.back().second++ == w;
    }
    if (is_valid) all.push_back(runs);
  }
  return all;
}

/// Scores a set of mentions as the manual describes it. `costs` has an entry for each word.
double score_of(const Runs& runs, const Matrix& logits, const std::vector<double>& costs) {
  const auto output = [&](std::size_t w, std::size_t k) {
    return static_cast<double>(logits(w, 1 + k) - (k == 0 ? 0 : edge_offset));
  };
  double score = 0;
  for (const auto& [begin, end] : runs) {
    score += 0.5 * output(begin, 1) + 0.5 * output(end - 1, 2) - 2.8;
    for (std::size_t w = begin; w < end; ++w) score += 0.5 * output(w, 0) - 1.2 - costs[w];
    if (begin != 0 && begin != 4) score += 0.4 * output(begin - 1, 3);
    if (end != 4 && end != 6) score += 0.4 * output(end, 4);
  }
  return score;
}

TEST(MentionLossTest, LossAndGradientAgreeWithASumOverAllSequences) {
  const TaskConfig task = task_of_kinds({"a"});
  // The second mention is divided by the window.
  const std::vector<std::uint8_t> targets{1, 1, 2, 0, 0, 0, 1, 0, 2, 1, 0, 0};
  const std::vector<double> margins{0.7, 0.7, 0, 0.7, 0.7, 0};
  const auto summed = [&](const Matrix& logits) {
    double sum = 0;
    for (const Runs& runs : all_sequences()) sum += std::exp(score_of(runs, logits, margins));
    return 4 * (std::log(sum) - score_of({{0, 2}, {3, 4}, {4, 5}}, logits, margins));
  };
  const Matrix logits = varied_logits(task, 6, 5);
  Matrix gradient = logits;
  EXPECT_NEAR(head_loss(head_layout(task), targets, gradient.view()), summed(logits), 1e-4);
  for (std::size_t i = 0; i < logits.size(); ++i) {
    Matrix above = logits, below = logits;
    above.values()[i] += 0x1p-7F;
    below.values()[i] -= 0x1p-7F;
    EXPECT_NEAR(64 * (summed(above) - summed(below)), static_cast<double>(gradient.values()[i]),
                2e-3)
        << i;
  }
}

TEST(MentionLossTest, AConfidenceIsTheShareOfAllSequencesWithThatMention) {
  const Matrix logits = varied_logits(task_of_kinds({"a"}), 6, 7);
  std::map<Runs::value_type, double> masses;
  double all = 0;
  for (const Runs& runs : all_sequences()) {
    const double mass = std::exp(score_of(runs, logits, std::vector(6, 0.3)) / 1.5);
    all += mass;
    for (const auto& run : runs) masses[run] += mass;
  }
  std::erase_if(masses, [all](const auto& one) { return one.second / all < 0.02; });
  const auto found =
      predicted_chain(logits, 0, std::vector<std::uint8_t>{1, 0, 0, 0, 1, 0}).likely_mentions(0.02);
  ASSERT_GT(masses.size(), 3U);
  EXPECT_EQ(found.size(), masses.size());
  for (const TaggedRun& run : found)
    EXPECT_NEAR(run.probability, masses[std::pair(run.begin, run.end)] / all, 1e-5);
}

TEST(MentionLossTest, ExtremeLogitsOfALongWindowDoNotOverflow) {
  const TaskConfig task = task_of_kinds({"a"});
  Matrix logits = varied_logits(task, 5000, 1e30F);
  EXPECT_TRUE(std::isfinite(
      head_loss(head_layout(task), std::vector<std::uint8_t>(10'000), logits.view())));
  EXPECT_THAT(std::vector(logits.values().begin(), logits.values().end()),
              Each(testing::FloatNear(0, 2)));
}

TEST(MentionDecodingTest, KindsOverlapAndPunctuationAloneIsNoMention) {
  const TaskConfig task = task_of_kinds({"finding", "organ"});
  const std::string text = "chest pain . \u2026 %";
  const WordWindows cut{{}, {{{0, 5}}, {{6, 10}}, {{11, 12}}, {{13, 16}}, {{17, 18}}}, {{0, 5}}};
  Matrix logits = varied_logits(task, 5, 0);
  const auto mark = [&logits](std::size_t kind, std::size_t first, std::size_t last) {
    logits(first, 2 + kind * outputs_of_kind) += 20;
    logits(last, 3 + kind * outputs_of_kind) += 10;
  };
  mark(0, 0, 1);
  for (const std::size_t word : {0U, 2U, 3U, 4U}) mark(1, word, word);
  std::string found;
  for (const notes::Mention& one : head_mentions(task, text, cut, logits)) {
    if (one.confidence > 0.5) found += one.kind + ": " + one.value + "; ";
  }
  EXPECT_EQ(found, "finding: chest pain; organ: chest; organ: %; ");
}

TEST(UnannotatedTest, SuchAKindOrLabelHasNoGradientAndChangesNoOther) {
  const TaskConfig words{.type = "extraction", .kinds = {"a", "b"}};
  const TaskConfig several{.type = "classification", .labels = {"a", "b"}, .multi_label = true};
  for (const TaskConfig& task : {task_of_kinds({"a", "b"}), words, several}) {
    const HeadLayout layout = head_layout(task);
    Matrix all = varied_logits(task, 1, 3), masked = all;
    std::vector<std::uint8_t> targets(layout.targets(), 1);
    make_head(task)->loss(targets, all.view());
    targets.front() = unannotated_target;
    make_head(task)->loss(targets, masked.view());
    const std::vector<bool> taught = taught_outputs(task, std::vector<std::string>{"b"});
    ASSERT_EQ(taught.size(), all.cols());
    EXPECT_NE(all(0, layout.has_tags() ? 1 : 0), 0);
    for (std::size_t k = 0; k < taught.size(); ++k)
      EXPECT_EQ(masked(0, k), taught[k] ? all(0, k) : 0);
  }
}

TEST(UnannotatedTest, OneLabelIsLearnedAndChosenAmongTheAnnotated) {
  Matrix logits{1, 3};
  logits(0, 2) = 9;
  const std::vector<std::uint8_t> targets{0, 1, unannotated_target};
  EXPECT_NEAR(field_loss({.size = 3}, targets, logits.row(0)), std::log(2), 1e-6);
  EXPECT_NEAR(logits(0, 2), 0, 1e-9F);
  LabelCase one{.chosen = {2}, .probabilities = {0.125, 0.375, 0.5}, .unannotated = {2}};
  one.leave_out_unannotated(false);
  EXPECT_THAT(one.probabilities, ElementsAre(0.25, 0.75, 0));
  EXPECT_THAT(one.chosen, ElementsAre(1));
}

TEST(UnannotatedTest, HammingLossCountsOnlyTheAnnotatedLabels) {
  const TaskConfig task{.type = "classification", .labels = {"a", "b", "c"}, .multi_label = true};
  std::vector<LabelCase> cases{
      {.note = 0, .patient = 0, .truth = {0}, .chosen = {0, 1}},
      {.note = 1, .patient = 1, .truth = {0}, .chosen = {2}, .unannotated = {1, 2}}};
  cases.back().leave_out_unannotated(true);
  EXPECT_DOUBLE_EQ(score_labels(cases, task).all.hamming_loss, 2.0 / 4);
}

TEST(UnannotatedTest, SuchAnAssertionIsNeitherTaughtNorScored) {
  const TaskConfig task{.type = "assertion", .assertions = {"past", "absent"}};
  const std::vector<std::string> annotated{"a", "absent"};
  const WordWindows cut{{}, {{{0, 2}}, {{3, 7}}}, {{0, 2}}};
  std::vector<std::uint8_t> targets(2 * assertion_targets);
  set_assertion_targets(task, annotated, "no pain", cut,
                        std::vector<notes::Mention>{{"absent_a", "", {{3, 7}}}}, targets);
  Matrix logits = varied_logits(task, 2, 1);
  head_loss(head_layout(task), targets, logits.view());
  EXPECT_THAT(std::vector(&logits(1, 1), &logits(1, 4)), Each(0));
  EXPECT_LT(logits(0, 5), 0);
  EXPECT_EQ(annotated_kind(annotated, "absent_past_a"), "absent_a");
  EXPECT_EQ(annotated_kind(annotated, "absent_b"), std::nullopt);
}

}  // namespace mention_head_test
}  // namespace hippocrypt::task
