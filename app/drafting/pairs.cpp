// Reads notes as inputs with their answers, and records how they were read.

#include <algorithm>

#include "app/drafting/steps.hpp"
#include "base/parse.hpp"
#include "base/placeholders.hpp"
#include "task/config/asked_labels.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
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

void read_as_pairs(DraftOptions& options, const task::TaskConfig& of_start,
                   const std::vector<std::string>& paths, task::TaskConfig& given,
                   notes::ReadOptions& fields) {
  if (given.input.empty() && have_template_columns(paths, fields, given.prompt_template)) {
    split_template(given);
    std::erase_if(options.settings,
                  [](const std::string& one) { return one.starts_with("task.template="); });
  }
  if (given.input.empty() && given.prompt_template.empty()) given.input = of_start.input;
  task::TaskConfig task{
      .type = task::generation_type().name,
      .reading = of_start.writes_answers() ? of_start.reading : task::newest_reading,
      .input = given.input};
  task.reading =
      parse_number<std::uint32_t>(options.setting("task.reading")).value_or(task.reading);
  read_for_task(task, fields);
}

Status survey_as_pairs(DraftOptions& options, const task::TaskConfig& of_start,
                       std::vector<NotesSource>& sources, task::TaskConfig& given,
                       const Dialogue& user, NotesSurvey& survey) {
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
    read_as_pairs(options, of_start, paths, given, source.fields);
    HIPPOCRYPT_TRY_VOID(survey_source(source, user, survey));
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

}  // namespace hippocrypt::app
