// Scores the base model and the adapter as `eval` does, and lists the adapter's errors.

#include "app/common/interrupt.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/inference/scoring/starting_model.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trade_tables.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "app/settings/site_config.hpp"
#include "cli/console/routes.hpp"
#include "cli/console/study_folder.hpp"
#include "cli/console/worker/works.hpp"
#include "cli/support/app_names.hpp"

namespace hippocrypt::cli {
namespace {

Result<task::ScoredNotes> heldout_notes_of(const std::filesystem::path& adapter) {
  HIPPOCRYPT_TRY(auto config, config_of_adapter(adapter));
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(adapter.parent_path(), config));
  HIPPOCRYPT_TRY(task::ScoredNotes scored,
                 read_scored_notes(note_sources(config), ScoredPart::heldout));
  scored.run = adapter.parent_path();
  scored.warnings.insert(scored.warnings.end(), warnings.begin(), warnings.end());
  return scored;
}

}  // namespace

Result<federation::FederationConfig> config_of_adapter(const std::filesystem::path& adapter) {
  return app::config_for_scoring(adapter.parent_path());
}

Result<Json> evaluation_work(const Json& request, const Job& job, JobProgress& progress) {
  const Json source = field_in(request, "notes");
  EvaluationOptions options;
  options.request.flags.type = text_in(request, "task");
  options.model.adapter = text_in(request, "adapter");
  options.model.on_notice = [&progress](const Notice& notice) { progress.note(notice); };
  options.reading = reading_in(source);
  options.errors = job.table_file().string();
  options.errors_format = "csv";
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
  if (source.is_null()) {
    HIPPOCRYPT_TRY_VOID(save_examples(plan.scored.run, found.examples));
    HIPPOCRYPT_TRY_VOID(save_missing_verdict(plan.scored.run, found));
  }
  found.json["errors"] = found.examples.totals;
  for (const app::ComparedAnswer& one : found.examples.answers)
    found.json["answers"].push_back({one.input, one.reference, one.before, one.after});
  for (const app::TradeTable& table : app::trade_tables(found.json))
    found.json["trade"].push_back({{"rows", table.rows}, {"caption", table.caption}});
  return std::move(found.json);
}

}  // namespace hippocrypt::cli
