// The page that is meant for publication: its length, its chart, and the scores that it withholds.

#include "app/records/result/result_page.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iterator>
#include <sstream>

#include "app/records/result/result_files.hpp"
#include "federation/evaluation/evaluation_file.hpp"

namespace hippocrypt::app::result_page_test {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr std::size_t many_labels = 534;
constexpr std::uint32_t rounds = 200;

/// Returns a classifier of 92 hospitals that was scored before and after training. Each count is
/// `count`, and has noise with a standard deviation of about 10.
SharedResult large_study(std::size_t fields, double count) {
  SharedResult result{"study", {}, {}, {}, std::nullopt};
  task::TaskConfig& task = result.record.task;
  task.type = "classification";
  for (std::size_t i = 0; i < fields; ++i) task.fields.push_back(fmt::format("field{}", i));
  std::vector<std::string>& names = task.names.edit();
  for (std::size_t i = 0; i < many_labels; ++i) {
    const std::string value = fmt::format("value {} of the list", i);
    task.labels.push_back(fields == 0 ? value
                                      : task.fields[i * fields / many_labels] + '=' + value);
    task.label_names.push_back(value);
    names.push_back(task.labels.back() + ": " + value);
    names.push_back(fmt::format("{}: synonym {}", task.labels.back(), i));
  }
  privacy::StatedRun run{"study", "patient", "dataset", 1, 10, 1e-5};
  run.bound = privacy::RunBound{1, {{10.0, rounds + 4}}};
  std::vector<std::string> hospitals;
  for (int i = 0; i < 92; ++i) {
    hospitals.push_back(fmt::format("hospital-{}", i));
    run.hospitals.push_back({.name = hospitals.back(), .seeded = true});
  }
  result.history.runs = {run};
  result.statement = state_model(result.history);
  result.rounds = rounds;
  result.steps_per_round = 1;

  federation::EvaluationResult evaluation{{}, type_of(task).counts(task), "patient", 1e-5, rounds};
  evaluation.settings.noise_multiplier = evaluation.settings.clip = 1;
  evaluation.history.rounds_trained = evaluation.history.kept_round = rounds;
  for (const std::uint32_t round : {0U, rounds})
    evaluation.history.rounds.push_back(
        {round, hospitals, 92, std::vector(evaluation.size(), count)});
  result.evaluation = std::move(evaluation);
  return result;
}

/// Counts all text between the tags, including that of both drawings of the chart.
std::ptrdiff_t words_before_appendix(const std::string& page) {
  const std::size_t begin = page.find("<body>");
  std::string text = page.substr(begin, page.find("<h2>Appendix</h2>") - begin);
  bool is_in_tag = false;
  for (char& letter : text) {
    const bool is_markup = is_in_tag || letter == '<';
    is_in_tag = is_markup && letter != '>';
    if (is_markup) letter = ' ';
  }
  std::istringstream words{text};
  return std::distance(std::istream_iterator<std::string>{words}, {});
}

TEST(ResultPageTest, OpensWithResultAndChartAndLeavesAllListsToItsAppendix) {
  for (const std::size_t fields : {0U, 3U, 89U}) {
    const SharedResult result = large_study(fields, 1e4);
    const std::string page = result_page(result);
    EXPECT_LE(words_before_appendix(page), 1000) << fields;
    const std::size_t chart = page.find("<h2>Epsilon by round</h2>\n<div class=\"if-wide\"><svg");
    EXPECT_LT(page.find(" at 92 hospitals"), chart);
    EXPECT_EQ(page.find("<h2>"), chart);
    for (const char* entry : {"value 7 of the list", "value 533 of the list", "hospital-91"})
      EXPECT_GT(page.find(entry), page.find("<h2>Appendix</h2>")) << entry;
    const std::size_t label = page.find("value 7 of the list: synonym 7");
    EXPECT_NE(label, std::string::npos);
    EXPECT_EQ(label, page.find("value 7 of the list")) << fields;
    EXPECT_EQ(label, page.rfind("value 7 of the list")) << fields;
    EXPECT_THAT(page, HasSubstr("after round 200. The model&#39;s epsilon is higher, because"));
  }
}

TEST(ResultPageTest, NoOutputHasAScoreThatTheNoiseHides) {
  for (const std::size_t fields : {0U, 3U}) {
    const SharedResult result = large_study(fields, 0.1);
    for (const std::string& text : {result_page(result), model_card(result)}) {
      EXPECT_THAT(text, HasSubstr("hidden by noise"));
      EXPECT_THAT(text, Not(HasSubstr(" % (")));
    }
    const auto scores = result.evaluation.value_or(federation::EvaluationResult{});
    EXPECT_THAT(evaluation_json(scores).dump(), HasSubstr("\"is_hidden\":true"));
    EXPECT_THAT(evaluation_json(scores).dump(), Not(HasSubstr("\"value\"")));
  }
}

TEST(ResultPageTest, AHiddenStartIsNoBasisForAComparison) {
  federation::EvaluationResult result{{}, {task::CountKind::facts}, "patient", 1e-5, 1};
  result.settings.noise_multiplier = result.settings.clip = 1;
  result.history = {{{0, {"a"}, 1, {1, 1, 1}}, {1, {"a"}, 1, {900, 100, 100}}}, 1, 1};
  EXPECT_THAT(result.verdict(), testing::StartsWith("The adapter's strict F1 is 90.0 %"));
  const auto document = evaluation_json(result);
  EXPECT_TRUE(document.at("before").is_null());
  EXPECT_EQ(document.at("after").at("value"), 0.9);
  EXPECT_TRUE(document.at("evaluations").at(0).at("measures").at("recall").is_null());
}

}  // namespace
}  // namespace hippocrypt::app::result_page_test
