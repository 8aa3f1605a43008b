#include "app/training/finish_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/run_folder.hpp"
#include "actors/run_observer.hpp"
#include "app/inference/session/adapter_source.hpp"
#include "app/inference/session/remote_model.hpp"
#include "app/inference/session/run_checkpoint.hpp"
#include "app/inference/weights/adapter_prompt.hpp"
#include "app/records/report/reported_view.hpp"
#include "app/records/runs/run_summary.hpp"
#include "app/training/internal_run.hpp"
#include "app/training/journal_replay.hpp"
#include "app/training/stopped_result.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/reported_run.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/state/run_leftovers.hpp"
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

/// The first releases stored only the hash of a run's weights, so the models of the runs beside it
/// are tried.
std::string model_with_same_weights(const std::filesystem::path& file) {
  const auto state = load_stored_state(file);
  if (!state) return {};
  for (const auto& other : folder_entries(run_of_checkpoint(file) / "..")) {
    const auto name = find_base_configuration((other / "adapter").string());
    const auto bundle = name ? model::open_model(*name) : name.error();
    if (!bundle) continue;
    // `train` stores the first hash, and a simulation the second.
    for (const Hash256& weights : {model_identity(*bundle), model_fingerprint(*bundle)}) {
      if (std::ranges::contains(state->settings, federation::weights_setting(weights)))
        return *name;
    }
  }
  return {};
}

/// Returns the base model of a checkpoint. Its configuration is enough, without its weights.
Result<std::string> base_model_of(const std::filesystem::path& file, const std::string& given) {
  if (!given.empty()) {
    HIPPOCRYPT_TRY_VOID(check_base_model(file.string(), given));
    return given;
  }
  auto found = find_base_configuration(file.string());
  if (found || found.error().code != Errc::not_found) return found;
  if (!is_there(run_of_checkpoint(file) / federation::adapter_record_file)) {
    if (std::string same = model_with_same_weights(file); !same.empty()) return same;
  }
  return found.error().with_detail(found.error().detail + ", or name it with --model");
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

Result<federation::AdapterStatement> final_statement(const ModelOptions& kept, bool is_public,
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
  if (is_public) {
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

/// An internal run that builds on a study goes only a part of the way from its start. No checkpoint
/// says how far, so this reads the run's copy of its configuration.
void keep_near_start(const std::filesystem::path& folder, const RunCheckpoint& run,
                     model::LoraAdapter& adapter, const OnNotice& note) {
  if (!run.config.privacy.is_internal || !is_there(folder / federation::start_folder)) return;
  const auto config = config_without_notes_of(folder);
  if (config && config->privacy.keeps_start) shrink_to_start(*config, run.first, adapter);
  if (config || !note) return;
  note(Notice::warning("start_not_kept",
                       "the model is not moved back towards its start, because the run's "
                       "configuration does not load: " +
                           config.error().detail));
}

Status write_kept_adapter(const ModelOptions& kept, const std::filesystem::path& folder,
                          federation::RunRecord& record) {
  HIPPOCRYPT_TRY(const StoppedResult chosen, choose_stopped_result(folder, record));
  HIPPOCRYPT_TRY(const auto shape, model::open_config(kept.model));
  HIPPOCRYPT_TRY(const RunCheckpoint run, open_run_checkpoint(kept.adapter, shape));
  HIPPOCRYPT_TRY(const auto statement,
                 final_statement(kept, run.config.privacy.is_public, folder, record));
  if (!chosen.values.empty() && chosen.values.size() < run.state.values.size()) {
    return Error{Errc::mismatch, "the best model in " + folder.string() +
                                     " is of another run; restore the folder from a backup"};
  }
  auto adapter = run.adapter_with(chosen.values.empty() ? run.state.values : chosen.values);
  keep_near_start(folder, run, adapter, kept.on_notice);
  warn_of_untrained_output(adapter, kept.on_notice);
  const auto target = folder / "adapter";
  HIPPOCRYPT_TRY_VOID(copy_adapter_record(kept, target));
  HIPPOCRYPT_TRY_VOID(model::save_lora_adapter(adapter, kept.model, target));
  HIPPOCRYPT_TRY_VOID(actors::keep_scores(folder, chosen.evaluation));
  record.adapter = target.string();
  return federation::write_statement(statement, target);
}

/// The record is written last, so that a kill leaves a run that is still stopped.
Status end_stopped_run(const std::filesystem::path& folder, federation::RunRecord& record,
                       ModelOptions kept) {
  HIPPOCRYPT_TRY(const auto newest, newest_kept_file(folder));
  HIPPOCRYPT_TRY(kept.model, base_model_of(newest, kept.model));
  HIPPOCRYPT_TRY_VOID(apply_journal(folder, kept.model));
  HIPPOCRYPT_TRY(const KeptModel last, last_kept_model(folder, record));
  kept.adapter = last.file.string();
  record.rounds = last.rounds;
  HIPPOCRYPT_TRY_VOID(write_kept_adapter(kept, folder, record));
  if (has_no_ledgers(record))
    HIPPOCRYPT_TRY_VOID(federation::mark_early_end(folder, record.rounds));
  record.status = federation::RunStatus::finished;
  actors::add_missing_rounds(folder, record);
  return actors::RunObserver(folder, record, {}).end({});
}

}  // namespace

Status finish_run(const std::filesystem::path& run_folder, const std::string& base_model,
                  const OnNotice& note) {
  HIPPOCRYPT_TRY(const FileLock claim, claim_stopped_run(run_folder));
  HIPPOCRYPT_TRY(federation::RunRecord record, federation::load_run_record(run_folder));
  if (record.status != federation::RunStatus::finished) {
    HIPPOCRYPT_TRY_VOID(
        end_stopped_run(run_folder, record, {.model = base_model, .on_notice = note}));
  } else if (is_there(run_folder / "adapter" / "README.md")) {  // A kill may leave it no card.
    return Error{Errc::mismatch, fmt::format("{} has already finished; use it with --run {}",
                                             run_folder.string(), shell_word(run_folder.string()))};
  }
  federation::delete_leftovers(run_folder);
  return write_result_files_with_prompt(run_folder);
}

}  // namespace hippocrypt::app
