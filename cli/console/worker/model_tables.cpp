// Extracts facts or classifies, for one pasted note or for a whole file.

#include "base/text.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"
#include "common/interrupt.hpp"
#include "inference/pipeline/mention_details.hpp"
#include "inference/session/adapter_source.hpp"
#include "inference/tables/note_table.hpp"
#include "notes/report_warnings.hpp"
#include "task/task.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t most_pasted_bytes = 20'000;

Result<std::unique_ptr<ModelSession>> open_to_answer(const ModelOptions& model,
                                                     const task::TaskConfig& task) {
  if (model.adapter.empty()) {
    HIPPOCRYPT_TRY(auto untrained, ModelSession::untrained_encoder(model, task));
    if (untrained) return untrained;
  }
  return ModelSession::open(model, interrupt_flag(), ModelUse::task);
}

}  // namespace

Result<Json> answer_work(const Json& request) {
  notes::NoteFile file;
  const std::string& text = file.notes.emplace_back().text = text_in(request, "text");
  if (after_spaces(text).empty())
    return Error{Errc::invalid_config, "the note is empty; paste its text"};
  if (text.size() > most_pasted_bytes) {
    return Error{Errc::limit_exceeded,
                 "a pasted note may have 20,000 bytes; run a longer one as a file"};
  }
  Json answer{{"rows", Json::array()}, {"warnings", Json::array()}};
  HIPPOCRYPT_TRY(ModelOptions model, with_base_model({.adapter = text_in(request, "adapter")}));
  HIPPOCRYPT_TRY(const task::TaskConfig task, recorded_task(model));
  if (is_set(request, "base")) model.adapter.clear();
  model.on_notice = [&answer](const Notice& notice) {
    if (notice.is_warning) answer["warnings"].push_back(notice.text);
  };
  HIPPOCRYPT_TRY(const auto session, open_to_answer(model, task));
  HIPPOCRYPT_TRY(const task::Task* answering, task_for(*session, task));
  ProgressListener silent;
  HIPPOCRYPT_TRY(const auto work,
                 answering->table(*session, {task}, {file, silent, interrupt_flag()}));
  task::TableCounts counts;
  HIPPOCRYPT_TRY(const auto rows, work.rows(0, 1, counts));
  answer["columns"] = work.columns;
  for (const task::TableRow& row : rows) answer["rows"].push_back(row.cells);
  if (counts["cut_short"] > 0)
    answer["warnings"].push_back("the answer was cut short, so facts may be missing");
  answer.update(
      {{"kinds", task.kinds}, {"labels", task.labels}, {"label_names", task.label_names}});
  return answer;
}

Result<Json> table_work(const Json& request, const Job& job, JobProgress& progress) {
  const Json source = field_in(request, "notes");
  TableOptions options{text_in(source, "path"), reading_in(source), job.table_file().string()};
  options.reading.kept_fields = texts_in(request, "keep");
  options.reading.needs_patients = false;
  options.reading.is_verbatim = true;
  HIPPOCRYPT_TRY(auto file, notes::read_notes(options.input, options.reading));
  for (const Notice& warning : notes::reading_warnings(file.report, options.input))
    progress.note(warning);
  HIPPOCRYPT_TRY(ModelOptions model, with_base_model({.adapter = text_in(request, "adapter")}));
  model.on_notice = [&progress](const Notice& notice) { progress.note(notice); };
  HIPPOCRYPT_TRY(const auto session, ModelSession::open(model, interrupt_flag(), ModelUse::task));
  HIPPOCRYPT_TRY(const task::Task* answering, task_for(*session, session->task()));
  progress.expect(file.notes.size());
  const task::TableInput input{file, progress, interrupt_flag(),
                               options.reading.kept_fields.size()};
  HIPPOCRYPT_TRY(const auto work,
                 app::MentionDetails{}.table(*answering, *session, {session->task()}, input));
  HIPPOCRYPT_TRY(const auto counts,
                 write_note_table(options, file, *session, work, {}, progress, interrupt_flag()));
  return Json{{"summary", work.summary(counts)}};
}

}  // namespace hippocrypt::cli
