#include "app/training/finish_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/run_folder.hpp"
#include "actors/run_observer.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "app/inference/weights/adapter_prompt.hpp"
#include "app/records/report/reported_view.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/training/internal_run.hpp"
#include "app/training/stopped_result.hpp"
#include "base/file.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/reported_run.hpp"
#include "federation/client/state/checkpoint_store.hpp"
#include "federation/client/state/run_leftovers.hpp"
#include "federation/client/state/step_journal.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "model/files/adapter_lora.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

Result<FileLock> claim_stopped_run(const std::filesystem::path& folder) {
  auto claim = federation::claim_run(folder);
  if (claim || claim.error().code != Errc::unavailable) return claim;
  return Error{Errc::unavailable,
               fmt::format("{} is under way; stop its process first, and run this command again",
                           folder.string())};
}

bool learns_public_notes(const std::filesystem::path& folder) {
  const auto file = document_of_run(folder);
  return file && file->root()["privacy"]["public"].value_or(false);
}

/// The record of a killed run still has the figures of its beginning.
void take_ledger_figures(const federation::StatedRun& run, federation::RunRecord& record) {
  for (federation::HospitalRecord& entry : record.hospitals) {
    const auto own = std::ranges::find(run.hospitals, entry.name, &privacy::StatedHospital::name);
    entry.failure.clear();
    if (entry.ledger.empty() || own == run.hospitals.end() || !own->epsilon) continue;
    entry.epsilon = *own->epsilon;
    entry.collusion = own->collusion;
    entry.delta_overflow = std::max(0.0, own->delta - record.delta);
    entry.steps = own->steps;
  }
}

Result<federation::AdapterStatement> final_statement(const ModelOptions& kept,
                                                     const std::filesystem::path& folder,
                                                     federation::RunRecord& record) {
  HIPPOCRYPT_TRY(federation::AdapterStatement statement,
                 statement_of_steps(kept.adapter, kept.model));
  if (statement.runs.empty() || statement.runs.back().run != record.run) {
    return Error{Errc::malformed,
                 fmt::format("the privacy records in {} are of another run than {}; restore the "
                             "folder from a backup",
                             folder.string(), record.run)};
  }
  if (learns_public_notes(folder)) {
    statement.runs.pop_back();
    statement.public_runs.push_back(record.run);
    return statement;
  }
  federation::StatedRun& own = statement.runs.back();
  if (has_no_ledgers(record)) own = federation::with_reports(std::move(own), record, folder);
  take_ledger_figures(own, record);
  return statement;
}

void warn_of_untrained_output(const model::LoraAdapter& adapter, const OnNotice& note) {
  const model::OutputRows output = output_rows_of(&adapter);
  const auto is_zero = [](float value) { return value == 0; };
  if (!note || output.empty() || !std::ranges::all_of(output.rows.values(), is_zero)) return;
  note(Notice::warning("untrained_output",
                       "the run stopped before its first gradient step, so its output adapter "
                       "changes no answer; only a new run can train one"));
}

/// An internal run that builds on a study goes only a part of the way from its start.
Status keep_near_start(const std::filesystem::path& folder, const model::ModelConfig& shape,
                       model::LoraAdapter& adapter) {
  const auto config = config_of_run(folder, {});
  if (!config || !config->privacy.keeps_start) return {};
  HIPPOCRYPT_TRY(const auto start,
                 model::load_lora_adapter(folder / federation::start_folder, shape));
  shrink_to_start(*config, start, adapter);
  return {};
}

/// A `train` that ran out of budget may have left the scores of another result.
Status write_scores(const StoppedResult& chosen, const std::filesystem::path& file) {
  if (!chosen.evaluation) return is_there(file) ? remove_file(file) : Status{};
  return write_file_atomically(file, encode_evaluation(*chosen.evaluation));
}

Status write_kept_adapter(const ModelOptions& kept, const StoppedResult& chosen,
                          const federation::AdapterStatement& statement,
                          const std::filesystem::path& target) {
  HIPPOCRYPT_TRY(const auto shape, model::open_config(kept.model));
  HIPPOCRYPT_TRY(const auto files, read_run_checkpoint(kept.adapter, shape, chosen.values));
  HIPPOCRYPT_TRY(auto adapter, model::expect_lora_adapter(files, kept.adapter, shape));
  HIPPOCRYPT_TRY_VOID(keep_near_start(target.parent_path(), shape, adapter));
  warn_of_untrained_output(adapter, kept.on_notice);
  HIPPOCRYPT_TRY_VOID(copy_adapter_record(kept, target));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, kept.model, target));
  HIPPOCRYPT_TRY_VOID(write_scores(chosen, target / federation::evaluation_file));
  return federation::write_statement(statement, target);
}

}  // namespace

std::uint64_t steps_after_checkpoint(const std::filesystem::path& run_folder) {
  const auto folder = run_folder / "checkpoints";
  const auto checkpoint = federation::CheckpointStore{folder, 1}.load_latest();
  if (!checkpoint) return 0;
  const std::uint64_t kept = federation::StepJournal::steps_kept(folder / "steps.journal");
  return kept - std::min(kept, checkpoint->steps_done);
}

Status finish_run(const std::filesystem::path& run_folder, const OnNotice& note) {
  HIPPOCRYPT_TRY(const FileLock claim, claim_stopped_run(run_folder));
  HIPPOCRYPT_TRY(federation::RunRecord record, federation::load_run_record(run_folder));
  if (record.status == federation::RunStatus::finished) {
    return Error{Errc::mismatch, fmt::format("{} has already finished; use it with --run {}",
                                             run_folder.string(), shell_word(run_folder.string()))};
  }
  HIPPOCRYPT_TRY(const KeptModel last, last_kept_model(run_folder, record));
  record.rounds = last.rounds;
  HIPPOCRYPT_TRY(const StoppedResult chosen, choose_stopped_result(run_folder, record));
  ModelOptions kept{.adapter = last.file.string(), .on_notice = note};
  HIPPOCRYPT_TRY(kept.model, find_base_configuration(kept.adapter));
  HIPPOCRYPT_TRY(const auto statement, final_statement(kept, run_folder, record));
  HIPPOCRYPT_TRY_VOID(write_kept_adapter(kept, chosen, statement, run_folder / "adapter"));
  if (has_no_ledgers(record))
    HIPPOCRYPT_TRY_VOID(federation::mark_early_end(run_folder, record.rounds));
  record.adapter = (run_folder / "adapter").string();
  record.status = federation::RunStatus::finished;
  actors::add_missing_rounds(run_folder, record);
  HIPPOCRYPT_TRY_VOID(actors::RunObserver(run_folder, record, {}).end({}));
  federation::delete_leftovers(run_folder);
  return write_result_files_with_prompt(run_folder);
}

}  // namespace hippocrypt::app
