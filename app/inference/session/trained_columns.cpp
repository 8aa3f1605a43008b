#include "app/inference/session/trained_columns.hpp"

#include "app/inference/session/adapter_source.hpp"
#include "app/records/runs/invocation.hpp"
#include "base/placeholders.hpp"
#include "task/config/asked_labels.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/verbatim.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {

void read_as_trained(const task::TaskConfig& task, notes::ReadOptions& reading) {
  read_for_task(task, reading);
  reading.pairs.trained_columns = task.input_columns;
}

void take_trained_columns(const ModelOptions& model, const std::string& file, TrainedColumns wanted,
                          notes::ReadOptions& reading) {
  const auto task = recorded_task(model);  // Opening the model reports an error.
  if (!task || !task->writes_answers()) return;
  read_as_trained(*task, reading);
  const auto take = [&](const std::string& column, std::string& option) {
    if (option.empty() && !column.empty() && notes::has_column(file, reading, column))
      option = column;
  };
  const bool wants_answer = wanted == TrainedColumns::input_and_answer;
  if (wants_answer) take(task->answer_column, reading.answer);
  const auto found = with_base_model(model);
  if (!found || found->adapter.empty()) return;
  const auto config =
      config_with_notes_of((std::filesystem::absolute(found->adapter) / "..").lexically_normal());
  if (!config) return;
  for (const federation::HospitalConfig& hospital : config->hospitals) {
    const std::string& named = hospital.note_fields.text;
    if (std::ranges::count(task->input_columns, named) == 0) take(named, reading.text);
    if (wants_answer) take(hospital.note_fields.answer, reading.answer);
    if (!reading.answer.empty() && reading.uncoded.empty())
      reading.uncoded = hospital.note_fields.uncoded;
  }
}

void read_for_base_model(const ModelOptions& model, const task::TaskConfig& asked,
                         notes::ReadOptions& reading) {
  if (!asked.writes_answers()) return;
  reading.asked.reads_inputs = true;
  if (!model.adapter.empty() || !model.run.empty()) return;
  const auto own = recorded_task(model);
  if (own && !own->is_declared()) reading.pairs.has_second_rules = true;
}

std::vector<std::string> request_fields(const task::TaskConfig& task) {
  if (!task.writes_answers()) return {};
  std::vector<std::string> fields = columns_in_template(task.input);
  if (fields.empty()) fields = {"system", "history"};
  for (const std::string& column : task.input_columns) {
    if (column != "text" && std::ranges::count(fields, column) == 0) fields.push_back(column);
  }
  return fields;
}

Result<notes::Note> read_asked_record(std::string_view json, const std::string& name,
                                      const task::TaskConfig& task, notes::ReadOptions reading) {
  read_as_trained(task, reading);
  HIPPOCRYPT_TRY(notes::NoteFile file,
                 notes::read_record(json, name, notes::verbatim_reading(std::move(reading))));
  HIPPOCRYPT_TRY(const auto fields, notes::split_json(json));
  for (const notes::JsonField& field : fields) {
    const bool is_empty = notes::is_among({"", "null", "[]", "{}"}, field.value);
    if (is_empty || std::ranges::count(file.report.ignored, field.name) == 0) continue;
    return Error{Errc::malformed,
                 name + ": the model would not see the field '" + field.name + "'; leave it out"};
  }
  if (file.notes.empty()) return Error{Errc::malformed, name + " has no input; give it one"};
  notes::Note note = std::move(file.notes.front());
  note.kept = nullptr;
  return note;
}

}  // namespace hippocrypt::app
