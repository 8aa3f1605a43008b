#include "app/training/recorded_columns.hpp"

#include "federation/adapter/adapter_record.hpp"
#include "task/config/input_template.hpp"

namespace hippocrypt::app {
namespace {

/// Returns no columns unless the hospital reads its inputs from a table.
notes::PairReport table_columns_of(const IntendedRun& run, std::size_t hospital) {
  if (!run.config.hospitals[hospital].note_fields.asked.reads_inputs) return {};
  const auto own = run.notes.of(hospital);
  if (!own) return {};
  const notes::NoteFileReport& report = (*own)->file.report;
  const bool has_header =
      report.format == notes::NoteFormat::table || report.format == notes::NoteFormat::workbook;
  // In a folder or an archive, each patient may have a table with another header.
  const bool is_one_file = report.container.empty() || report.container == "gzip";
  return has_header && is_one_file ? report.pairs : notes::PairReport{};
}

}  // namespace

task::TaskConfig task_with_columns(const IntendedRun& run) {
  task::TaskConfig task = run.config.task;
  if (!task.input_columns.empty() || run.config.evaluation.only) return task;
  if (run.resumed) return federation::with_kept_columns(task, *run.resumed);
  const notes::PairReport first = table_columns_of(run, run.hospitals.front());
  for (const std::size_t hospital : run.hospitals) {
    const notes::PairReport own = table_columns_of(run, hospital);
    if (own.usual_inputs != first.usual_inputs || own.answer != first.answer) return task;
  }
  task.input_columns = first.usual_inputs;
  if (task.answer_column.empty()) task.answer_column = first.answer;
  return reading_fault(task).key == nullptr ? task : run.config.task;
}

}  // namespace hippocrypt::app
