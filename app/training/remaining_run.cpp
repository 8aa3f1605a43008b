#include "app/training/remaining_run.hpp"

#include <algorithm>

#include "app/runs/trained_notes.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/ledger/budget_report.hpp"

namespace hippocrypt::app {

std::optional<std::filesystem::path> unfinished_run_of(const std::filesystem::path& folder,
                                                       const std::string& name) {
  auto newest = federation::newest_run_of(folder, name);
  if (!newest) return std::nullopt;
  const auto record = federation::load_run_record(*newest);
  return record && record->status == federation::RunStatus::finished ? std::nullopt : newest;
}

Result<federation::BudgetForecast> forecast_rest(
    federation::RunNotes& notes, std::size_t hospital,
    const std::optional<std::filesystem::path>& resumed) {
  if (!resumed) return federation::forecast_account(notes, hospital);
  const std::string run = run_name_of(*resumed);
  HIPPOCRYPT_TRY(const auto rows, federation::rows_before(notes.config(), hospital));
  std::uint64_t round = 1, steps = 0;  // the last round that was charged, and its steps
  const privacy::LedgerEntry* last = nullptr;
  for (const privacy::LedgerRow& row : rows) {
    if (row.entry.run == run && privacy::spends_budget(row.entry)) last = &row.entry;
    if (row.entry.run != run || !privacy::is_dp_sgd(row.entry)) continue;
    steps = row.entry.steps + (row.entry.round == round ? steps : 0);
    round = std::max<std::uint64_t>(row.entry.round, 1);
  }
  const std::uint64_t each = notes.config().run.steps_per_round;
  return federation::forecast_account(notes, hospital,
                                      {(round - 1) * each + std::min(steps, each), last});
}

}  // namespace hippocrypt::app
