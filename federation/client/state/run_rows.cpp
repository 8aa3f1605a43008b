#include "federation/client/state/run_rows.hpp"

#include <chrono>

#include "base/utc_time.hpp"
#include "federation/common/ledger_place.hpp"
#include "federation/report/run_history.hpp"
#include "privacy/ledger/budget_history.hpp"
#include "privacy/registry/ledger_head.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns whether a row was written in an earlier second than the run's first event.
bool precedes_run(const privacy::LedgerEntry& entry, const std::filesystem::path& run_folder) {
  // Within a second, the row's "Z" sorts after the event's decimal point.
  return iso_time(std::chrono::sys_seconds{std::chrono::seconds{entry.unix_time_s}}) <
         metrics::first_time(run_folder / "metrics.jsonl");
}

}  // namespace

RunRows rows_of_run(std::span<const privacy::LedgerRow> rows,
                    const std::filesystem::path& run_folder, const std::string& run,
                    const HospitalRecord& hospital) {
  const auto head = privacy::read_head(ledger_head_of(run_folder, hospital.name));
  privacy::RunStarts starts;
  std::size_t first = 0, end = 0;
  for (const privacy::LedgerRow& row : rows) {
    if (!privacy::spends_budget(row.entry) || row.entry.run != run) continue;
    // After a crash, the head may lack the last rows. Those of another run begin with round 1.
    const bool continues = end > 0 && row.entry.round >= rows[end - 1].entry.round &&
                           row.entry.dataset == rows[end - 1].entry.dataset;
    if (head && row.id > head->rows && end > 0 && !continues) break;
    first = starts.add(row);
    end = row.id;
  }
  // The record of a killed run has no steps either, so it does not decide alone.
  if (end == 0 || (hospital.steps == 0 && precedes_run(rows[end - 1].entry, run_folder)))
    return {rows};
  return {rows.first(end), first};
}

}  // namespace hippocrypt::federation
