#include "app/records/runs/budget_curves.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "federation/client/state/ledger_statement.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/public_curve.hpp"

namespace hippocrypt::app {
namespace {

std::vector<privacy::LedgerRow> planned_rows(const federation::RunRecord& record,
                                             const privacy::RunBound& bound,
                                             privacy::PrivacyUnit unit, std::uint64_t rounds) {
  std::vector<privacy::LedgerRow> rows;
  for (const auto& [round, steps] : planned_steps(bound, rounds, record.steps_per_round)) {
    privacy::LedgerEntry entry;
    entry.run = record.run;
    entry.unit = unit;
    entry.delta = record.delta;
    entry.round = round;
    entry.steps = steps.steps;
    entry.sampling_rate = steps.sampling_rate;
    entry.noise_multiplier = steps.noise_multiplier;
    entry.sharing = bound.sharing;
    rows.push_back({.id = rows.size() + 1, .entry = std::move(entry)});
  }
  return rows;
}

/// Of many runs, a plot marks only where `run` begins and ends.
std::vector<RunBoundary> few_boundaries(std::vector<RunBoundary> all, std::string before,
                                        const std::string& run) {
  constexpr std::size_t most_boundaries = 6;
  if (all.size() <= most_boundaries) return all;
  std::vector<RunBoundary> kept;
  for (const RunBoundary& boundary : all) {
    if (boundary.run == run || before == run) kept.push_back(boundary);
    before = boundary.run;
  }
  return kept;
}

EpsilonCurve curve_of(const HospitalBudget& budget, const std::string& run) {
  const privacy::BudgetReport& report = budget.report;
  EpsilonCurve curve;
  curve.hospital = budget.subject();
  curve.budget = report.budget;
  const privacy::BudgetReportRow* last = nullptr;
  for (const privacy::BudgetReportRow& row : report.rows) {
    if (last != nullptr && row.run != last->run)
      curve.boundaries.push_back({curve.epsilon.size(), row.run});
    // A point is a round, which may have several rows.
    const bool is_same_round = last != nullptr && row.is_of_the_round_of(*last);
    const auto set_point = [is_same_round](std::vector<double>& values, double value) {
      if (is_same_round) values.pop_back();
      values.push_back(value);
    };
    set_point(curve.epsilon, row.epsilon);
    set_point(curve.rdp, row.rdp);
    set_point(curve.limits, row.limit.value_or(HUGE_VAL));
    if (report.collusion) set_point(curve.collusion, row.collusion_epsilon);
    last = &row;
  }
  if (last == nullptr) return curve;
  curve.boundaries = few_boundaries(std::move(curve.boundaries), report.rows.front().run, run);
  if (report.history.back().id != last->id)
    curve.after_rounds = EpsilonBounds{report.spent.epsilon, report.spent.rdp.epsilon};
  return curve;
}

}  // namespace

EpsilonPlot budget_plot(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets) {
  EpsilonPlot plot;
  plot.title = "Epsilon spent by round: " + record.run;
  std::string unit = "patient";
  std::set<double> deltas;
  for (const HospitalBudget& budget : budgets) {
    plot.curves.push_back(curve_of(budget, record.run));
    if (!budget.report.rows.empty()) unit = to_string(budget.report.unit);
    for (const privacy::BudgetReportRow& event : budget.report.history) deltas.insert(event.delta);
  }
  const std::string delta =
      deltas.size() > 1
          ? fmt::format("delta {:g} or less, that of the limit at each time", *deltas.rbegin())
          : fmt::format("delta {:g}", deltas.empty() ? record.delta : *deltas.begin());
  plot.caption = {
      fmt::format("unit: {}; neighbours: one {} added or removed; {}; DP-SGD with Poisson sampling",
                  unit, unit, delta),
      "epsilon is the smaller of two upper bounds (PLD and RDP) for everything on record for each "
      "data set"};
  if (const auto worst = worst_collusion(budgets)) plot.caption.push_back(collusion_remark(*worst));
  return plot;
}

Result<std::vector<HospitalBudget>> with_other_cohorts(const federation::RunRecord& record,
                                                       std::vector<HospitalBudget> budgets) {
  for (const federation::HospitalRecord& hospital : record.hospitals) {
    const auto own = std::ranges::find(budgets, hospital.name, &HospitalBudget::name);
    if (own == budgets.end() || own->report.other_cohorts.empty()) continue;
    const std::vector<std::string> cohorts = own->report.other_cohorts;
    const privacy::PrivacyUnit unit = own->report.unit;
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(hospital.ledger));
    for (const std::string& cohort : cohorts) {
      HIPPOCRYPT_TRY(auto report, budget_report(ledger.rows(), unit, record.delta, HUGE_VAL,
                                                {.cohorts = {cohort}}));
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
  const auto rows =
      planned_rows(record, *run.bound, unit, federation::rounds_held(record, run_folder));
  HIPPOCRYPT_TRY(auto report, privacy::budget_report(rows, unit, record.delta, limit));
  for (privacy::BudgetReportRow& row : report.rows) row.limit = limit;
  report.history = report.rows;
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
