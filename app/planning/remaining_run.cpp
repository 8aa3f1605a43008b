#include "app/planning/remaining_run.hpp"

#include <algorithm>

#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "federation/client/evaluation/private_evaluator.hpp"
#include "federation/client/state/step_allowance.hpp"
#include "federation/client/state/step_journal.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::app {
namespace {

/// Asks the run's own files, since the ledger does not say which of its batches were wasted.
Result<federation::RunProgress> progress_in(const std::filesystem::path& run,
                                            const std::string& hospital) {
  const auto own = run / "hospitals" / hospital;
  const bool trains_alone = is_there(run / "checkpoints");
  federation::RunProgress progress{federation::StepJournal::steps_kept(
      (trains_alone ? run / "checkpoints" : own) / federation::step_journal_file)};
  HIPPOCRYPT_TRY(progress.scored_round, federation::PrivateEvaluator::last_round(own));
  HIPPOCRYPT_TRY(const auto allowance, federation::StepAllowance::load(own));
  if (allowance) {
    progress.steps += allowance->forfeited_from(progress.steps);
    const std::uint64_t lost = std::max(allowance->next_step(), progress.steps) - progress.steps;
    progress.repeats = allowance->repeats_left() - lost;
  }
  return progress;
}

}  // namespace

std::optional<std::filesystem::path> unfinished_run_of(const std::filesystem::path& folder,
                                                       const std::string& name) {
  auto newest = federation::newest_run_of(folder, name);
  if (!newest) return std::nullopt;
  const auto record = federation::load_run_record(*newest);
  return record && record->status == federation::RunStatus::finished ? std::nullopt : newest;
}

void keep_reading_of_site(const std::filesystem::path& folder,
                          federation::FederationConfig& config) {
  if (const auto begun = unfinished_run_of(folder, config.run.name))
    keep_earlier_reading(*begun, config);
}

Result<federation::BudgetForecast> forecast_rest(
    federation::RunNotes& notes, std::size_t hospital,
    const std::optional<std::filesystem::path>& resumed,
    std::span<const federation::ReservedRun> reserved) {
  if (!resumed) return federation::forecast_account(notes, hospital, {.reserved = reserved});
  const std::string run = run_name_of(*resumed);
  HIPPOCRYPT_TRY(const auto rows, federation::rows_before(notes.config(), hospital));
  HIPPOCRYPT_TRY(auto progress, progress_in(*resumed, notes.config().hospitals[hospital].name));
  progress.reserved = reserved;
  for (const privacy::LedgerRow& row : rows) {
    if (row.entry.run == run && privacy::spends_budget(row.entry)) progress.last_entry = &row.entry;
  }
  return federation::forecast_account(notes, hospital, progress);
}

}  // namespace hippocrypt::app
