#include "cli/commands/init_pairs.hpp"

#include <algorithm>
#include "base/parse.hpp"
#include "base/placeholders.hpp"
#include "cli/support/output.hpp"
#include "cli/support/terminal_user.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::cli {
namespace {

bool have_template_columns(const std::vector<std::string>& paths, const notes::ReadOptions& fields,
                           std::string_view form) {
  const std::vector<std::string> columns = columns_in_template(form);
  for (const std::string& path : paths) {
    for (const std::string& column : columns) {
      if (!notes::has_column(path, fields, column)) return false;
    }
  }
  return !paths.empty() && !columns.empty();
}

}  // namespace

void read_as_pairs(app::StudyAnswers& answers, const task::TaskConfig& of_start,
                   const std::vector<std::string>& paths, task::TaskConfig& given,
                   notes::ReadOptions& fields) {
  if (given.input.empty() && have_template_columns(paths, fields, given.prompt_template)) {
    split_template(given);
    std::erase_if(answers.settings,
                  [](const std::string& one) { return one.starts_with("task.template="); });
  }
  if (given.input.empty() && given.prompt_template.empty()) given.input = of_start.input;
  task::TaskConfig task{
      .type = task::generation_type().name,
      .reading = of_start.writes_answers() ? of_start.reading : task::newest_reading,
      .input = given.input};
  task.reading =
      parse_number<std::uint32_t>(answers.setting("task.reading")).value_or(task.reading);
  read_for_task(task, fields);
}

Status survey_as_pairs(app::StudyAnswers& answers, const task::TaskConfig& of_start,
                       std::vector<NotesSource>& sources, task::TaskConfig& given,
                       NotesSurvey& survey) {
  std::vector<std::string> paths;
  paths.reserve(sources.size());
  for (const NotesSource& source : sources) {
    std::error_code failure;
    // A pipe is read only once.
    if (source.fields.asked.reads_inputs || std::filesystem::is_other(source.path, failure))
      return {};
    paths.push_back(source.path);
  }
  survey = {};
  for (NotesSource& source : sources) {
    read_as_pairs(answers, of_start, paths, given, source.fields);
    HIPPOCRYPT_TRY_VOID(survey_notes({source.path}, source.fields, survey));
  }
  return {};
}

void record_reading(const std::vector<NotesSource>& sources, const NotesSurvey& survey,
                    task::TaskConfig& task) {
  if (!task.writes_answers() || sources.empty() || survey.pairs.empty()) return;
  if (sources.front().fields.pairs.has_second_rules) task.reading = task::newest_reading;
  task.input_columns = survey.pairs.front().usual_inputs;
  task.answer_column = survey.pairs.front().answer;
  for (const notes::PairReport& pairs : survey.pairs) {
    if (pairs.usual_inputs != task.input_columns) task.input_columns.clear();
    if (pairs.answer != task.answer_column) task.answer_column.clear();
  }
}

void leave_shared_words_in_inputs(task::TaskConfig& task, const task::TaskConfig& given) {
  if (!task.writes_answers() || has_terminal_user()) return;
  if (task.instruction == given.instruction && task.prompt_template == given.prompt_template)
    return;
  task.instruction = given.instruction;
  task.prompt_template = given.prompt_template;
  print_notice(Notice::warning(
      "shared_words",
      "all inputs share a system message or some lines, so new inputs must have them too; with "
      "--accept-found they become public, and the adapter adds them itself"));
}

}  // namespace hippocrypt::cli
