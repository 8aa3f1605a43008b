// Gives the fields of a written answer their valid values, from the lists of --names.

#include <fmt/format.h>

#include "app/drafting/steps.hpp"
#include "base/placeholders.hpp"
#include "base/text_table.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "task/config/answer_form.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the field that a list is for. Only public names decide that, and no note.
Result<std::string> answer_field_of(const task::CodeList& list, const std::string& answer_column) {
  std::vector<std::string> columns = task::composed_columns(answer_column);
  if (columns.empty()) {
    if (!list.field.empty()) return list.field;
    columns = columns_named_by(answer_column.empty() ? "answer" : answer_column);
  }
  if (list.field.empty() && columns.size() > 1) {
    return Error{Errc::invalid_config,
                 fmt::format("the list of --names does not say whether it is for {}; give it a "
                             "column 'field'",
                             shown(word_list(columns, "or"), 200))};
  }
  const auto is_listed = [&list](const std::string& one) { return may_list_field(list, one); };
  const auto column = std::ranges::find_if(columns, is_listed);
  return column == columns.end() ? std::string{} : *column;
}

/// A model learns such values as blanks, so most of them would leave it nothing to learn.
Status check_answers_are_listed(const task::TaskConfig& task, const task::TaskSurvey& survey,
                                const Dialogue& user) {
  for (const auto& [field, notes, are_most] : survey.unlisted_answers(task)) {
    if (are_most) {
      return Error{Errc::invalid_config,
                   fmt::format("most answers have a value of '{}' that its list lacks; give the "
                               "list that the notes use, and name each field's column, as in "
                               "--answer '{{diagnosis}}; {{procedure}}'",
                               shown(field))};
    }
    user.note(Notice::info(
        "unlisted_answers",
        fmt::format("{} answers have a value of '{}' that its list lacks, and teach the model to "
                    "leave that field blank; add those that are valid and public to the list",
                    notes, shown(field))));
  }
  return {};
}

}  // namespace

Status take_answer_lists(std::span<const task::CodeList> lists, const task::TaskSurvey& survey,
                         task::TaskConfig& task, const Dialogue& user) {
  std::set<std::string> known;
  for (const task::CodeList& list : lists) {
    HIPPOCRYPT_TRY(const std::string field, answer_field_of(list, task.answer_column));
    if (field.empty()) continue;
    for (const task::ListedValue& value : list.values) {
      const std::string_view name = without_outer_spaces(spelling_of(value, task::ListedAs::name));
      if (!known.insert(task::answer_value_entry(field, {task::label_key(name)})).second) continue;
      const std::string_view code = value.name.empty() ? std::string_view{} : value.code;
      task.answer_values.edit().push_back(task::answer_value_entry(field, {name, code}));
    }
  }
  if (task.answer_values->empty()) {
    return Error{Errc::invalid_config,
                 fmt::format("--names lists no field of the answer; give a table of at most {} "
                             "codes or names, whose fields are named as in --answer",
                             task::most_head_labels)};
  }
  if (const std::string fault = answer_value_fault(task); !fault.empty())
    return Error{Errc::invalid_config, "--names " + fault};
  return check_answers_are_listed(task, survey, user);
}

}  // namespace hippocrypt::app
