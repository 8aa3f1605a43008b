#include "app/records/runs/run_budgets.hpp"

#include <algorithm>
#include <cmath>

#include "app/common/json_output.hpp"
#include "app/records/runs/account_history.hpp"
#include "base/file.hpp"
#include "federation/client/state/run_rows.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/registry/ledger_head.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

using nlohmann::ordered_json;

/// Adds what the ledger home knows of an account beside its rows.
Status add_home_records(const std::filesystem::path& ledger,
                        std::span<const privacy::LedgerRow> rows, privacy::BudgetReport& report) {
  const auto [home, hospital] = privacy::owner_of_ledger(ledger);
  if (!privacy::known_overlaps(home, hospital).doubtful_cohorts.empty())
    report.epsilon_if_ids_changed = privacy::epsilon_of_all_cohorts(rows, report.delta);
  HIPPOCRYPT_TRY(report.withdrawals, privacy::withdrawal_history(home, hospital, rows));
  return {};
}

/// What this run's rows protect; of a hospital that sat out, what the latest row does.
privacy::PrivacyUnit unit_of_run(const federation::RunRecord& record,
                                 std::span<const privacy::LedgerRow> rows) {
  auto unit = privacy::PrivacyUnit::patient;
  for (const auto& row : rows) {
    if (!privacy::spends_budget(row.entry)) continue;
    unit = row.entry.unit;
    if (row.entry.run == record.run) break;
  }
  return unit;
}

/// Of a hospital that has charged nothing yet.
privacy::BudgetReport untouched(const federation::HospitalRecord& hospital,
                                const federation::RunRecord& record) {
  privacy::BudgetReport nothing;
  nothing.cohort = privacy::cohorts_or_first(record.cohorts).back();
  nothing.delta = nothing.delta_total = record.delta;
  nothing.budget = nothing.remaining = hospital.budget;
  privacy::LedgerEntry round;
  round.sampling_rate = record.sampling_rate;
  round.noise_multiplier = record.noise_multiplier;
  round.steps = record.steps_per_round;
  round.sharing = record.sharing;
  nothing.rounds_that_fit = privacy::LedgerAccountant{}.rounds_that_fit(
      round, record.delta, hospital.budget, hospital.collusion_budget);
  if (record.sharing.is_shared())
    nothing.collusion = privacy::Collusion{0, record.sharing.colluders, hospital.collusion_budget};
  return nothing;
}

bool has_no_ledger_yet(const std::filesystem::path& run_folder,
                       const federation::HospitalRecord& hospital) {
  return hospital.steps == 0 && !is_there(run_folder / hospital.ledger);
}

/// Errors: those of Ledger::open_to_read; tampered, if it is not the ledger that the run charged.
Result<privacy::Ledger> open_charged_ledger(const std::filesystem::path& run_folder,
                                            const federation::HospitalRecord& hospital) {
  HIPPOCRYPT_TRY(auto ledger, privacy::Ledger::open_to_read(run_folder / hospital.ledger));
  const auto path = federation::ledger_head_of(run_folder, hospital.name);
  if (const auto head = privacy::read_head(path)) {
    HIPPOCRYPT_TRY_VOID(
        privacy::check_head(ledger.rows(), *head, "when " + path.string() + " was written"));
  }
  return ledger;
}

Result<privacy::BudgetReport> report_of_rows(std::span<const privacy::LedgerRow> rows,
                                             const federation::HospitalRecord& hospital,
                                             const federation::RunRecord& record,
                                             privacy::Figures figures) {
  HIPPOCRYPT_TRY(auto report, privacy::budget_report(
                                  rows, unit_of_run(record, rows), record.delta, hospital.budget,
                                  {hospital.collusion_budget,
                                   privacy::cohorts_or_first(record.cohorts), figures}));
  // A row of an earlier release has no limit, but a run knows the one that it had itself.
  for (auto* events : {&report.history, &report.rows}) {
    for (privacy::BudgetReportRow& event : *events) {
      if (!event.limit && event.run == record.run) event.limit = hospital.budget;
    }
  }
  return report;
}

Result<HospitalBudget> read_budget(const std::filesystem::path& run_folder,
                                   const federation::RunRecord& record,
                                   const federation::HospitalRecord& hospital, AccountTime until) {
  if (has_no_ledger_yet(run_folder, hospital))
    return HospitalBudget{hospital.name, untouched(hospital, record)};
  HIPPOCRYPT_TRY(const auto ledger, open_charged_ledger(run_folder, hospital));
  const auto rows = ledger.rows();
  const federation::RunRows own = federation::rows_of_run(rows, run_folder, record.run, hospital);
  const auto shown = until == AccountTime::today ? rows : own.until_end;
  HospitalBudget budget{hospital.name, {}, std::nullopt, ledger.head_hash()};
  privacy::BudgetReport& report = budget.report;
  HIPPOCRYPT_TRY(report, report_of_rows(shown, hospital, record, privacy::Figures::of_all_events));
  std::vector<std::string> other_cohorts = std::move(report.other_cohorts);
  if (report.history.empty()) report = untouched(hospital, record);
  if (shown.size() < rows.size()) {
    HIPPOCRYPT_TRY(auto today,
                   report_of_rows(rows, hospital, record, privacy::Figures::of_last_event));
    other_cohorts = std::move(today.other_cohorts);
    if (!today.history.empty() && today.history.back().id > shown.size())
      report.today = today.history.back();
  }
  report.other_cohorts = std::move(other_cohorts);
  report.last_row_of_run = own.has_charged() ? own.until_end.size() : 0;
  const auto& charged = report.rows.empty() ? report.evaluation.rows : report.rows;
  if (!charged.empty()) budget.last = rows[charged.back().id - 1].entry;
  HIPPOCRYPT_TRY_VOID(add_home_records(run_folder / hospital.ledger, rows, report));
  return budget;
}

ordered_json rounds_of_report(const privacy::BudgetReport& report) {
  ordered_json rounds = ordered_json::array();
  for (const privacy::BudgetReportRow& row : report.rows) {
    rounds.push_back({{"round", row.round},
                      {"q", row.sampling_rate},
                      {"sigma", row.noise_multiplier},
                      {"steps", row.steps},
                      {"epsilon", row.epsilon},
                      {"epsilon_rdp", row.rdp},
                      {"epsilon_pld", or_null(row.pld)},
                      {"run", row.run},
                      {"phase", row.phase()},
                      {"limit", or_null(row.limit)}});
    if (report.collusion) rounds.back()["collusion_epsilon"] = row.collusion_epsilon;
    federation::write_sharing(rounds.back(), row.sharing);
  }
  return rounds;
}

ordered_json after_run_json(const std::string& run, const privacy::BudgetReport& report) {
  const privacy::BudgetReportRow* last = report.after_run(run);
  if (last == nullptr) return nullptr;
  ordered_json json{
      {"epsilon", last->epsilon}, {"limit", or_null(last->limit)}, {"delta", last->delta}};
  if (report.collusion) json["collusion_epsilon"] = last->collusion_epsilon;
  return json;
}

}  // namespace

std::string HospitalBudget::subject() const {
  return report.names_cohort() ? privacy::spending_subject(name, {report.cohort}) : name;
}

Result<std::vector<HospitalBudget>> read_budgets(const std::filesystem::path& run_folder,
                                                 const federation::RunRecord& record,
                                                 AccountTime until) {
  std::vector<HospitalBudget> budgets;
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty()) continue;  // it is with the hospital
    HIPPOCRYPT_TRY(budgets.emplace_back(), read_budget(run_folder, record, hospital, until));
  }
  return budgets;
}

Status check_ledgers(const std::filesystem::path& run_folder, const federation::RunRecord& record) {
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty() || has_no_ledger_yet(run_folder, hospital)) continue;
    HIPPOCRYPT_TRY_VOID(open_charged_ledger(run_folder, hospital));
  }
  return {};
}

LedgerRounds ledger_rounds(const federation::RunRecord& record,
                           std::span<const HospitalBudget> budgets) {
  LedgerRounds ledgers;
  for (const HospitalBudget& one : budgets)
    ledgers[one.name] = one.report.rounds_of_run(record.run);
  return ledgers;
}

ordered_json to_json(const privacy::EvaluationSpending& spending) {
  if (spending.rows.empty()) return nullptr;
  ordered_json json{{"count", spending.rows.size()},
                    {"epsilon", spending.epsilon},
                    {"composition", spending.is_parallel ? "parallel" : "sequential"},
                    {"sequential_epsilon", spending.sequential_epsilon}};
  if (spending.sequential_collusion_epsilon)
    json["sequential_collusion_epsilon"] = *spending.sequential_collusion_epsilon;
  return json;
}

ordered_json to_json(const federation::RunRecord& record,
                     const std::vector<HospitalBudget>& budgets) {
  ordered_json hospitals = ordered_json::array();
  double largest_delta = budgets.empty() ? record.delta : 0;
  for (const auto& [name, report, last, head] : budgets) {
    largest_delta = std::max(largest_delta, report.delta);
    hospitals.push_back({{"name", name},
                         {"cohort", report.cohort},
                         {"other_cohorts", report.other_cohorts},
                         {"budget", report.budget},
                         {"budget_delta", report.delta},
                         {"left", left_of(report.budget, report.spent.epsilon)},
                         {"withdrawals", to_json(report.withdrawals)},
                         {"epsilon", report.spent.epsilon},
                         {"epsilon_rdp", report.spent.rdp.epsilon},
                         {"epsilon_pld", or_null(report.spent.pld)},
                         {"remarks", privacy::remarks(report.spent, report.steps, report.delta)},
                         {"rounds_left", has_no_limit(report.budget, report.collusion)
                                             ? ordered_json(nullptr)
                                             : ordered_json(report.rounds_that_fit)},
                         {"unit", to_string(report.unit)},
                         {"relation", to_string(report.counts.relation())},
                         {"delta_total", report.delta_total},
                         {"evaluation", to_json(report.evaluation)},
                         {"after_run", after_run_json(record.run, report)}});
    hospitals.back()["rounds"] = rounds_of_report(report);
    hospitals.back()["history"] = history_json(report);
    federation::write_collusion(hospitals.back(), report.collusion);
  }
  return {{"delta", largest_delta}, {"hospitals", std::move(hospitals)}};
}

bool has_no_limit(double budget, const std::optional<privacy::Collusion>& collusion) {
  return !std::isfinite(budget) && (!collusion || std::isinf(collusion->budget));
}

std::optional<privacy::Collusion> worst_collusion(const std::vector<HospitalBudget>& budgets) {
  std::optional<privacy::Collusion> worst;
  for (const HospitalBudget& budget : budgets) {
    const auto& own = budget.report.collusion;
    if (!own) continue;
    const privacy::Collusion before = worst.value_or(*own);
    worst = privacy::Collusion{std::max(before.epsilon, own->epsilon),
                               std::min(before.colluders, own->colluders)};
  }
  return worst;
}

}  // namespace hippocrypt::app
