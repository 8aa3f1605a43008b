// Scores the base model and the adapter as `eval` does, and lists the adapter's errors.

#include <fmt/ranges.h>
#include <algorithm>
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/study_folder.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"
#include "common/interrupt.hpp"
#include "inference/scoring/evaluation.hpp"
#include "records/runs/invocation.hpp"
#include "records/runs/trained_notes.hpp"
#include "settings/site_config.hpp"

namespace hippocrypt::cli {
namespace {

std::string error_row(const task::ScoredNotes& scored, std::size_t note,
                      const std::vector<std::string>& cells) {
  const auto& [patient, id] = scored.keys[note];
  // Without a patient, a note's number among that patient's says nothing.
  const std::string name =
      patient.empty() && id == "1" ? "line " + std::to_string(scored.notes[note].line) : id;
  std::string row = csv_text_cell(patient) + ',' + csv_text_cell(name);
  for (const std::string_view cell : cells) row += ',' + csv_text_cell(cell);
  return row + '\n';
}

/// Returns whole characters around the first place of `value`, or the document's beginning.
std::string passage_around(std::string_view document, std::string_view value) {
  constexpr std::size_t before = 60, length = 200;
  const std::size_t place = document.find(value);
  std::size_t begin = place == std::string_view::npos ? 0 : place - std::min(place, before);
  while (begin > 0 && utf8_sequence_size(document.substr(begin)) == 0) --begin;
  std::string_view passage = document.substr(begin, length);
  passage.remove_suffix(unfinished_utf8_suffix(passage));
  return (begin > 0 ? "…" : "") + std::string{passage} +
         (begin + length < document.size() ? "…" : "");
}

/// Returns the model's mistakes as CSV.
std::string error_table(const task::ScoredNotes& scored, const task::ScoredModel& model) {
  const task::TaskConfig& config = model.request.task;
  const task::Task& task = task::task_of(config);
  std::string table =
      fmt::format("patient,note,{},passage\n", fmt::join(task.mistake_columns(), ","));
  for (std::size_t i = 0; i < model.documents.size(); ++i) {
    const task::Document& document = model.documents[i];
    const auto note = static_cast<std::size_t>(document.note - scored.notes.data());
    for (task::Mistake& mistake : task.mistakes(model.request, document, model.predictions[i])) {
      mistake.cells.push_back(passage_around(document.text, mistake.words));
      table += error_row(scored, note, mistake.cells);
    }
  }
  return table;
}

Result<task::ScoredNotes> heldout_notes_of(const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(const auto config, config_of_adapter(adapter));
  HIPPOCRYPT_TRY(task::ScoredNotes scored,
                 read_scored_notes(note_sources(config), ScoredPart::heldout));
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(adapter.parent_path(), config));
  scored.warnings.insert(scored.warnings.end(), warnings.begin(), warnings.end());
  return scored;
}

}  // namespace

Result<federation::FederationConfig> config_of_adapter(const std::filesystem::path& adapter) {
  return config_with_notes_of(adapter.parent_path());
}

Result<Json> evaluation_work(const Json& request, const Job& job, JobProgress& progress) {
  const Json source = field_in(request, "notes");
  EvaluationOptions options;
  options.request.flags.type = text_in(request, "task");
  options.model.adapter = text_in(request, "adapter");
  options.model.on_notice = [&progress](const Notice& notice) { progress.note(notice); };
  options.reading = reading_in(source);
  if (!source.is_null()) options.data = {text_in(source, "path")};
  HIPPOCRYPT_TRY(EvaluationPlan plan, plan_evaluation(options));
  if (source.is_null()) {
    HIPPOCRYPT_TRY(plan.scored, heldout_notes_of(options.model.adapter));
  }
  for (const Notice& warning : plan.scored.warnings) progress.note(warning);
  plan.models.back().name = "fine-tuned";
  const auto open = [](const ModelOptions& model) {
    return ModelSession::open(model, interrupt_flag(), ModelUse::task);
  };
  HIPPOCRYPT_TRY(Evaluation found, app::evaluate(options, plan, open, progress, interrupt_flag()));
  const std::string errors = error_table(plan.scored, found.models.back());
  HIPPOCRYPT_TRY_VOID(write_file_atomically(job.table_file(), as_bytes(errors), Readers::owner));
  return std::move(found.json);
}

}  // namespace hippocrypt::cli
