// The part of TaskSurvey that recognises written answers which are codes.

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/placeholders.hpp"
#include "task/answers/answer_score.hpp"
#include "task/config/answer_form.hpp"
#include "task/survey.hpp"

namespace hippocrypt::task {
namespace {

/// Fewer answers do not show whether their values repeat.
constexpr std::size_t least_surveyed_answers = 30;
/// Codes are values that several notes have. So many of all values must be such.
constexpr double least_repeated_share = 0.8;

/// Returns the flags that turn the columns of an answer into the fields of a classifier.
std::string classifier_flags(const TaskConfig& task) {
  std::string columns;
  for (const Placeholder& column : find_placeholders(task.answer_column))
    columns += (columns.empty() ? "" : ",") + column.name;
  return fmt::format("--label {} --names LIST", columns.empty() ? "COLUMN,COLUMN" : columns);
}

}  // namespace

bool TaskSurvey::has_coded_answers() const {
  std::map<std::string, std::size_t> notes_of_value;
  std::size_t answers = 0, values = 0, repeated = 0;
  for (const auto& [cell, tally] : answers_) {
    if (kind_of_reference(cell.front()) != AnswerKind::values) continue;
    answers += tally.notes;
    for (const auto part : cell.front() | std::views::split(';'))
      notes_of_value[label_key(std::string_view{part})] += tally.notes;
  }
  for (const std::size_t notes : notes_of_value | std::views::values) {
    values += notes;
    repeated += notes > 1 ? notes : 0;
  }
  return answers >= least_surveyed_answers && 10 * answers >= 9 * prompts_.notes &&
         notes_of_value.size() > 1 &&
         static_cast<double>(repeated) >= least_repeated_share * static_cast<double>(values);
}

std::vector<UnlistedAnswers> TaskSurvey::unlisted_answers(const TaskConfig& task) const {
  std::map<std::string, std::size_t> notes_of_answer;
  for (const auto& [cell, tally] : answers_) notes_of_answer[cell.front()] += tally.notes;
  return task::unlisted_answers(AnswerForm{task}, notes_of_answer);
}

std::string TaskSurvey::code_advice(const TaskConfig& task) const {
  if (!has_coded_answers()) return {};
  return fmt::format(
      "These answers look like codes. At epsilon 8, a classifier codes 63 % of emergency visits "
      "exactly, and trains in minutes. A small decoder codes 47 %, or with public lists as many in "
      "thirty times the time. For a classifier, give {} in place of --answer "
      "(docs/how-to/choosing-a-coder.md).\n",
      classifier_flags(task));
}

}  // namespace hippocrypt::task
