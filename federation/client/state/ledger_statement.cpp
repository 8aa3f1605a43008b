#include "federation/client/state/ledger_statement.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/file.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/client/state/account_check.hpp"
#include "privacy/ledger/budget_report.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::federation {
namespace {

/// Fills in what the rows say about `hospital`, and the run's unit.
void state_rows(std::span<const privacy::LedgerRow> rows,
                const privacy::BudgetReportOptions& options, StatedRun& run,
                StatedHospital& hospital) {
  auto unit = PrivacyUnit::patient;
  for (const auto& row : rows) {
    if (!privacy::spends_budget(row.entry)) continue;
    unit = row.entry.unit;
    if (row.entry.run == run.run && privacy::is_dp_sgd(row.entry))
      hospital.steps += row.entry.steps;
  }
  if (hospital.steps > 0) run.unit = to_string(unit);
  const privacy::StepCounts counts = privacy::count_steps(rows);
  hospital.earlier_steps = counts.all - hospital.steps;
  hospital.relation = to_string(counts.relation());
  hospital.seeded = counts.seeded > 0;
  hospital.no_noise = counts.without_noise > 0 || !is_private(run);
  if (hospital.no_noise) return;
  const auto report = privacy::budget_report(rows, unit, run.delta,
                                             std::numeric_limits<double>::infinity(), options);
  if (!report || !std::isfinite(report->spent.epsilon)) return;
  hospital.epsilon = report->spent.epsilon;
  hospital.delta = report->delta_total;
}

/// Only a record that `is_current` shows that a hospital without a ledger has taken no step. That
/// of a killed run says 0 steps, too.
StatedRun read_stated_run(const RunRecord& record, const std::filesystem::path& run_folder,
                          bool is_current) {
  StatedRun run{record.run, "", "run", record.sampling_rate, record.noise_multiplier, record.delta};
  privacy::BudgetReportOptions options;
  options.most_pld_rows = 1;
  for (const HospitalRecord& entry : record.hospitals) {
    StatedHospital hospital{entry.name};
    const auto path = run_folder / entry.ledger;
    if (std::filesystem::path{entry.ledger}.is_absolute()) run.ledger = "dataset";
    if (entry.ledger.empty()) {
      run.ledger.clear();  // it is with the hospital
    } else if (is_current && entry.steps == 0 && !is_there(path)) {
      state_rows({}, options, run, hospital);
    } else if (const auto ledger = privacy::Ledger::open_to_read(path)) {
      state_rows(ledger->rows(), options, run, hospital);
    }
    run.hospitals.push_back(std::move(hospital));
  }
  return run;
}

}  // namespace

StatedRun run_in_ledgers(const RunRecord& record, const std::filesystem::path& run_folder) {
  return read_stated_run(record, run_folder, false);
}

StatedRun run_in_ledgers(const FederationConfig& config, const RunRecord& record,
                         const std::filesystem::path& run_folder) {
  StatedRun run = planned_run(config, record.run);
  for (StatedHospital& known : read_stated_run(record, run_folder, true).hospitals) {
    const auto place = std::find_if(run.hospitals.begin(), run.hospitals.end(),
                                    [&known](const auto& one) { return one.name == known.name; });
    HIPPOCRYPT_CHECK(place != run.hospitals.end(), known.name);
    const auto index = static_cast<std::size_t>(place - run.hospitals.begin());
    known.bypassed_account = bypassed_account(config, index).has_value();
    *place = std::move(known);
  }
  return run;
}

}  // namespace hippocrypt::federation
