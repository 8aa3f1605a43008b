// Writes answers, extracts facts or classifies, for one pasted note or for a whole file.

#include "app/common/interrupt.hpp"
#include "app/inference/scoring/heldout_scores.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/tables/note_table.hpp"
#include "app/inference/tables/table_checks.hpp"
#include "app/inference/writers/result_rows.hpp"
#include "app/training/train_fold.hpp"
#include "base/text.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"
#include "task/answers/new_words.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/report_warnings.hpp"
#include "task/notes/verbatim.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t most_pasted_bytes = 20'000;

Result<ModelOptions> model_in(const Json& request, OnNotice on_notice) {
  return with_base_model({.adapter = text_in(request, "adapter"),
                          .on_notice = std::move(on_notice),
                          .assertion = text_in(request, "assertion"),
                          .codes = text_in(request, "codes"),
                          .encoding = text_in(field_in(request, "notes"), "encoding")});
}

/// Asks the model without its adapter for the adapter's task.
Result<Pipeline> base_pipeline(ModelOptions model) {
  HIPPOCRYPT_TRY(const task::TaskConfig task, recorded_task(model));
  model.adapter.clear();
  PipelineModels models;
  HIPPOCRYPT_TRY(models.first, ModelSession::untrained_encoder(model, task));
  if (!models.first) {
    HIPPOCRYPT_TRY(models, PipelineModels::open(model, interrupt_flag()));
  }
  return Pipeline::for_task(std::move(models), {task}, interrupt_flag());
}

/// Divides a written answer so that every second part is a word that the note lacks.
std::vector<std::string> answer_parts(const NoteResult& result, const task::TaskConfig& task) {
  const task::Messages asked = task::last_exchange(*result.note, task).asked;
  std::vector<std::string> parts;
  std::size_t done = 0;
  for (const notes::TextPlace word : task::new_word_places(result.answer, asked)) {
    parts.emplace_back(notes::text_at(result.answer, {done, word.begin}));
    parts.emplace_back(notes::text_at(result.answer, word));
    done = word.end;
  }
  parts.push_back(result.answer.substr(done));
  return parts;
}

}  // namespace

Result<Json> answer_work(const Json& request) {
  notes::Note note;
  const std::string& text = note.text = text_in(request, "text");
  if (after_spaces(text).empty())
    return Error{Errc::invalid_config, "the note is empty; paste its text"};
  if (text.size() > most_pasted_bytes) {
    return Error{Errc::limit_exceeded,
                 "a pasted note may have 20,000 bytes; run a longer one as a file"};
  }
  Json answer{{"rows", Json::array()}, {"warnings", Json::array()}};
  const auto warn = [&answer](const Notice& notice) {
    if (notice.is_warning) answer["warnings"].push_back(notice.text);
  };
  HIPPOCRYPT_TRY(const ModelOptions model, model_in(request, warn));
  HIPPOCRYPT_TRY(const Pipeline pipeline, is_set(request, "base")
                                              ? base_pipeline(model)
                                              : Pipeline::open(model, {}, interrupt_flag()));
  // The page shows offsets in the pasted text, so that is converted only for a written answer.
  if (notes::NoteFileReport unused; pipeline.writer() != nullptr)
    HIPPOCRYPT_TRY_VOID(notes::convert_markup(note.text, unused));
  HIPPOCRYPT_TRY(const NoteResult result, pipeline.run(note));
  const ResultRows table{pipeline, {.has_all_probabilities = true}};
  answer["columns"] = table.columns();
  answer["rows"] = table.rows(result);
  if (result.is_cut_short && pipeline.writer() == nullptr)
    answer["warnings"].push_back("the answer was cut short, so facts may be missing");
  const task::TaskConfig& task = pipeline.task();
  if (pipeline.writer() != nullptr) answer["parts"] = answer_parts(result, task);
  answer.update({{"kinds", task.kinds},
                 {"labels", task.labels},
                 {"label_names", task.label_names},
                 {"fields", task.fields}});
  return answer;
}

Result<Json> table_work(const Json& request, const Job& job, JobProgress& progress) {
  const Json source = field_in(request, "notes");
  TableOptions options{text_in(source, "path"), reading_in(source), job.table_file().string()};
  options.reading.kept_fields = texts_in(request, "keep");
  const auto warn = [&progress](const Notice& notice) { progress.note(notice); };
  HIPPOCRYPT_TRY(const ModelOptions model, model_in(request, warn));
  options.per = "auto";
  std::ranges::for_each(fit_table_to_model(model, options), warn);
  options.reading = notes::verbatim_reading(options.reading);
  HIPPOCRYPT_TRY(const auto file,
                 notes::NoteStream::open(options.input, options.reading, interrupt_flag()));
  for (const Notice& warning : notes::reading_warnings(file.report(), options.input))
    progress.note(warning);
  HIPPOCRYPT_TRY(auto models, PipelineModels::open(model, interrupt_flag()));
  if (request.contains("accuracy")) options.review.accuracy = request["accuracy"].dump();
  options.review.train_fold = app::train_fold;
  HIPPOCRYPT_TRY_VOID(
      add_triage(options.review, {}, options.per == "case", models, progress, interrupt_flag()));
  HIPPOCRYPT_TRY(const auto pipeline,
                 Pipeline::create(models, {}, interrupt_flag(), file.first_batch()));
  progress.expect(file.report().notes);
  HIPPOCRYPT_TRY(const auto counts,
                 write_note_table(options, file, pipeline, {}, progress, interrupt_flag()));
  return Json{{"summary", table_summary(pipeline, options.per, counts)}};
}

}  // namespace hippocrypt::cli
