#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/records/result/usage_passages.hpp"
#include "task/generation/answer_text.hpp"

namespace hippocrypt::app {
namespace {

TEST(ModelCardTest, ShowsTheExactPromptAsText) {
  task::TaskConfig config{.type = "classification",
                          .labels = {"0", "1"},
                          .label_names = {"benign", "malignant"},
                          .prompt_template = "```\n<b>{text}\nOrgan:"};
  const auto passages = usage_passages(config);
  EXPECT_THAT(passages_markdown(passages),
              testing::HasSubstr("\n````text\n```\n<b>{text}\nOrgan:\n````\n"));
  EXPECT_THAT(passages_html(passages), testing::HasSubstr("\n&lt;b&gt;{text}\nOrgan:</pre>"));
  EXPECT_THAT(passages.back().code, testing::EndsWith(R"(" malignant" for the label 1)"));
  config.multi_label = true;
  EXPECT_THAT(usage_passages(config).back().code, testing::StartsWith(R"("\nbenign:")"));
}

TEST(ModelCardTest, ShowsFactsAsTrainingWritesThem) {
  for (const task::AnswerFormat format : task::answer_formats) {
    const auto passages =
        usage_passages({.type = "extraction", .kinds = {"drug"}, .answer = format});
    EXPECT_THAT(task::print_answer({{"drug", "VALUE"}}, format),
                testing::HasSubstr(passages.back().code));
  }
}

}  // namespace
}  // namespace hippocrypt::app
