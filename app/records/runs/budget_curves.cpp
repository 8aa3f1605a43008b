#include "app/records/runs/budget_curves.hpp"

#include <algorithm>

#include "federation/client/state/ledger_statement.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::app {
namespace {

/// The steps with the least noise come first, so that no schedule costs more at any round.
std::vector<privacy::LedgerRow> planned_rows(const federation::RunRecord& record,
                                             privacy::RunBound bound, privacy::PrivacyUnit unit) {
  const bool is_over = record.status == federation::RunStatus::finished;
  const std::uint64_t rounds = is_over ? record.rounds : record.rounds_planned;
  const std::uint64_t per_round = record.steps_per_round;
  const std::uint64_t steps = std::min(rounds, privacy::max_ledger_rows / 2) * per_round;
  std::ranges::sort(bound.training);
  std::vector<privacy::LedgerRow> rows;
  std::uint64_t done = 0;
  for (auto [noise, left] : bound.training) {
    while (left > 0 && done < steps) {
      privacy::LedgerEntry entry;
      entry.run = record.run;
      entry.unit = unit;
      entry.round = done / per_round + 1;
      entry.steps = std::min(left, per_round - done % per_round);
      entry.sampling_rate = bound.sampling_rate;
      entry.noise_multiplier = noise;
      entry.sharing = bound.sharing;
      left -= entry.steps;
      done += entry.steps;
      rows.push_back({.id = rows.size() + 1, .entry = std::move(entry)});
    }
  }
  return rows;
}

}  // namespace

Result<std::vector<HospitalBudget>> with_other_cohorts(
    const federation::RunRecord& record, std::vector<HospitalBudget> budgets,
    const privacy::BudgetReportOptions& options) {
  for (const federation::HospitalRecord& hospital : record.hospitals) {
    const auto own = std::ranges::find(budgets, hospital.name, &HospitalBudget::name);
    if (own == budgets.end() || own->report.other_cohorts.empty()) continue;
    const std::vector<std::string> cohorts = own->report.other_cohorts;
    const privacy::PrivacyUnit unit = own->report.unit;
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(hospital.ledger));
    privacy::BudgetReportOptions of_cohort = options;
    of_cohort.takes_recorded_limit = true;
    for (const std::string& cohort : cohorts) {
      of_cohort.cohorts = {cohort};
      HIPPOCRYPT_TRY(auto report,
                     budget_report(ledger.rows(), unit, record.delta, HUGE_VAL, of_cohort));
      // A limit at another delta is no line in this plot.
      if (report.limit_delta) report.budget = HUGE_VAL;
      budgets.push_back({hospital.name, std::move(report)});
    }
  }
  return budgets;
}

Result<std::vector<HospitalBudget>> budget_by_settings(const federation::RunRecord& record,
                                                       const std::filesystem::path& run_folder) {
  HIPPOCRYPT_TRY(const auto history, federation::history_of_run(record, run_folder));
  if (history.runs.empty() || history.runs.back().run != record.run || !history.runs.back().bound)
    return std::vector<HospitalBudget>{};
  const privacy::StatedRun& run = history.runs.back();
  const auto unit = run.unit == "note" ? privacy::PrivacyUnit::note : privacy::PrivacyUnit::patient;
  const double limit =
      std::ranges::min(record.hospitals, {}, &federation::HospitalRecord::budget).budget;
  HIPPOCRYPT_TRY(auto report, privacy::budget_report(planned_rows(record, *run.bound, unit), unit,
                                                     record.delta, limit));
  for (privacy::BudgetReportRow& row : report.rows) row.limit = limit;
  report.cohort = privacy::cohorts_or_first(record.cohorts).back();
  report.delta_total = record.delta + run.bound->overflow_delta;
  return std::vector{HospitalBudget{"each hospital", std::move(report)}};
}

nlohmann::ordered_json curves_json(const EpsilonPlot& plot) {
  nlohmann::ordered_json curves = nlohmann::ordered_json::array();
  for (const EpsilonCurve& curve : plot.curves)
    curves.push_back(
        {{"name", curve.hospital}, {"budget", curve.budget}, {"epsilons", curve.epsilon}});
  return curves;
}

}  // namespace hippocrypt::app
