#include "app/records/runs/run_budgets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/records/runs/account_history.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/accounting/rdp_accountant.hpp"
#include "privacy/ledger/ledger.hpp"
#include "privacy/ledger/ledger_accountant.hpp"
#include "privacy/registry/ledger_head.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

using nlohmann::ordered_json;

std::string optional_text(const std::optional<double>& value) {
  return value.has_value() ? epsilon_text(*value) : std::string{"-"};
}

std::vector<std::string> remarks_of(const privacy::BudgetReport& report) {
  return privacy::remarks(report.spent, report.steps, report.delta);
}

/// Adds what the ledger home knows of an account beside its rows.
Status add_home_records(const std::filesystem::path& ledger,
                        std::span<const privacy::LedgerRow> rows, privacy::BudgetReport& report) {
  const auto [home, hospital] = privacy::owner_of_ledger(ledger);
  if (!privacy::known_overlaps(home, hospital).doubtful_cohorts.empty())
    report.epsilon_if_ids_changed = privacy::epsilon_of_all_cohorts(rows, report.delta);
  HIPPOCRYPT_TRY(report.withdrawals, privacy::withdrawal_history(home, hospital, rows));
  return {};
}

std::string cohort_remark(const privacy::BudgetReport& report) {
  const std::string text = "these figures are those of the cohort " + report.cohort;
  if (report.other_cohorts.empty()) return text;
  return text + "; `budget --accounts` also has those of " + word_list(report.other_cohorts, "and");
}

/// Returns all that qualifies an account's figure, with what limits the guarantee first.
std::vector<std::string> qualifications_of(const privacy::BudgetReport& report) {
  privacy::StepCounts capped;  // the statement has the other caveats
  capped.all = report.counts.all;
  capped.replace_one = report.counts.replace_one;
  std::vector<std::string> all = privacy::caveats(capped);
  if (report.names_cohort()) all.push_back(cohort_remark(report));
  if (report.epsilon_if_ids_changed) {
    all.push_back(privacy::clause("ids_in_doubt").text + "; " +
                  privacy::all_cohorts_remark(*report.epsilon_if_ids_changed, report.delta));
  }
  if (report.limit_delta) {
    all.push_back(fmt::format("its limit is now {}, but these figures are at the run's delta",
                              privacy::limit_text(report.budget, *report.limit_delta)));
  }
  std::string withdrawals = withdrawals_text(report.withdrawals);
  if (!withdrawals.empty()) all.push_back(std::move(withdrawals));
  if (!report.rows.empty() && !report.rows.back().limit) {
    all.push_back(
        fmt::format("this includes the run {}, whose budget the ledger does not record and which "
                    "may have had a higher one",
                    report.rows.back().run));
  }
  if (report.collusion) all.push_back(collusion_remark(*report.collusion));
  if (report.steps_of_other_unit > 0) {
    all.push_back(fmt::format(
        "{} more steps on its ledger protect a unit other than each {}, and are not in this figure",
        report.steps_of_other_unit, to_string(report.unit)));
  }
  if (!report.evaluation.rows.empty()) all.push_back(report.evaluation_remark());
  std::ranges::move(remarks_of(report), std::back_inserter(all));
  return all;
}

/// Gives each remark once, with the hospitals that it is about, in at most `most` lines.
std::string remark_lines(const std::vector<HospitalBudget>& budgets, std::size_t most) {
  std::vector<std::string> remarks;
  std::map<std::string, std::vector<std::string>> hospitals_of;
  for (const HospitalBudget& budget : budgets) {
    for (const std::string& remark : qualifications_of(budget.report)) {
      if (!hospitals_of.contains(remark)) remarks.push_back(remark);
      hospitals_of[remark].push_back(budget.name);
    }
  }
  const std::size_t shown = remarks.size() > most ? most - 1 : remarks.size();
  std::string text;
  for (const std::string& remark : std::span{remarks}.first(shown)) {
    const auto& names = hospitals_of[remark];
    const bool are_many = names.size() > 5 && most != SIZE_MAX;
    text += fmt::format(
        "{}: {}\n", are_many ? fmt::format("{} hospitals", names.size()) : word_list(names, "and"),
        remark);
  }
  if (shown == remarks.size()) return text;
  return text + fmt::format("--verbose shows {} more remarks\n", remarks.size() - shown);
}

bool endless(const privacy::BudgetReport& report) {
  return has_no_limit(report.budget, report.collusion);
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
                                const federation::RunRecord& record,
                                const privacy::BudgetReportOptions& options) {
  privacy::BudgetReport nothing;
  nothing.cohort = privacy::cohorts_or_first(record.cohorts).back();
  nothing.delta = nothing.delta_total = record.delta;
  nothing.budget = nothing.remaining = hospital.budget;
  privacy::LedgerEntry round;
  round.sampling_rate = record.sampling_rate;
  round.noise_multiplier = record.noise_multiplier;
  round.steps = record.steps_per_round;
  round.sharing = record.sharing;
  nothing.rounds_that_fit = privacy::LedgerAccountant{options.workspace}.rounds_that_fit(
      round, record.delta, hospital.budget, hospital.collusion_budget);
  if (record.sharing.is_shared())
    nothing.collusion = privacy::Collusion{0, record.sharing.colluders, hospital.collusion_budget};
  return nothing;
}

/// Whether the ledger is still the one that the run charged. Errors: tampered.
Status check_own_head(const std::filesystem::path& run_folder, const std::string& hospital,
                      const privacy::Ledger& ledger) {
  const auto path = federation::ledger_head_of(run_folder, hospital);
  const auto head = privacy::read_head(path);
  if (!head) return {};
  return privacy::check_head(ledger.rows(), *head, "when " + path.string() + " was written");
}

}  // namespace

std::string HospitalBudget::subject() const {
  return report.names_cohort() ? privacy::spending_subject(name, {report.cohort}) : name;
}

Result<std::vector<HospitalBudget>> read_budgets(const std::filesystem::path& run_folder,
                                                 const federation::RunRecord& record,
                                                 const privacy::BudgetReportOptions& options) {
  std::vector<HospitalBudget> budgets;
  for (const auto& hospital : record.hospitals) {
    if (hospital.ledger.empty()) continue;  // it is with the hospital
    const auto path = run_folder / hospital.ledger;
    if (hospital.steps == 0 && !is_there(path)) {
      budgets.push_back({hospital.name, untouched(hospital, record, options)});
      continue;
    }
    HIPPOCRYPT_TRY(const auto ledger, privacy::Ledger::open_to_read(path));
    HIPPOCRYPT_TRY_VOID(check_own_head(run_folder, hospital.name, ledger));
    const auto rows = ledger.rows();
    privacy::BudgetReportOptions limited = options;
    limited.collusion_budget = hospital.collusion_budget;
    limited.cohorts = privacy::cohorts_or_first(record.cohorts);
    // Today's spending belongs beside today's limit, which a later run may have changed. A run
    // that was charged nothing has recorded no limit, and its own explains why.
    const auto is_of_run = [&record](const auto& row) { return row.entry.run == record.run; };
    limited.takes_recorded_limit = std::filesystem::path{hospital.ledger}.is_absolute() &&
                                   std::ranges::any_of(rows, is_of_run);
    HIPPOCRYPT_TRY(auto report, privacy::budget_report(rows, unit_of_run(record, rows),
                                                       record.delta, hospital.budget, limited));
    const auto& charged = report.rows.empty() ? report.evaluation.rows : report.rows;
    HospitalBudget budget{hospital.name, {}, std::nullopt, ledger.head_hash()};
    if (!charged.empty()) budget.last = rows[charged.back().id - 1].entry;
    budget.report = budget.last ? report : untouched(hospital, record, options);
    budget.report.other_cohorts = std::move(report.other_cohorts);
    HIPPOCRYPT_TRY_VOID(add_home_records(path, rows, budget.report));
    // A row of an earlier release has no limit, but a run knows the one that it had itself.
    for (privacy::BudgetReportRow& row : budget.report.rows) {
      if (!row.limit && row.run == record.run) row.limit = hospital.budget;
    }
    budgets.push_back(std::move(budget));
  }
  return budgets;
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

ordered_json to_json(double delta, const std::vector<HospitalBudget>& budgets) {
  ordered_json hospitals = ordered_json::array();
  for (const auto& [name, report, last, head] : budgets) {
    ordered_json rounds = ordered_json::array();
    for (const auto& row : report.rows) {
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
    hospitals.push_back({{"name", name},
                         {"cohort", report.cohort},
                         {"other_cohorts", report.other_cohorts},
                         {"budget", report.budget},
                         {"budget_delta", report.limit_delta.value_or(report.delta)},
                         {"withdrawals", to_json(report.withdrawals)},
                         {"epsilon", report.spent.epsilon},
                         {"epsilon_rdp", report.spent.rdp.epsilon},
                         {"epsilon_pld", or_null(report.spent.pld)},
                         {"remarks", remarks_of(report)},
                         {"rounds_left", endless(report) ? ordered_json(nullptr)
                                                         : ordered_json(report.rounds_that_fit)},
                         {"unit", to_string(report.unit)},
                         {"relation", to_string(report.counts.relation())},
                         {"delta_total", report.delta_total},
                         {"evaluation", to_json(report.evaluation)},
                         {"rounds", std::move(rounds)}});
    federation::write_collusion(hospitals.back(), report.collusion);
  }
  return {{"delta", delta}, {"hospitals", std::move(hospitals)}};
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

std::string round_table(const std::vector<HospitalBudget>& budgets) {
  std::vector<TextTable::Column> columns{{"hospital"},
                                         {"run"},
                                         {"round", Align::right},
                                         {"q", Align::right},
                                         {"sigma", Align::right},
                                         {"steps", Align::right},
                                         {"RDP", Align::right},
                                         {"PLD", Align::right},
                                         {"budget", Align::right},
                                         {"left", Align::right}};
  const bool is_shared = worst_collusion(budgets).has_value();
  if (is_shared) columns.push_back({privacy::collusion_heading, Align::right});
  const bool has_phases =
      std::ranges::any_of(budgets, [](const auto& one) { return one.report.has_phases(); });
  if (has_phases) columns.push_back({"phase"});
  TextTable table{std::move(columns)};
  for (const auto& [name, report, last, head] : budgets) {
    for (const auto& row : report.rows) {
      std::vector<std::string> cells{
          name,
          row.run,
          std::to_string(row.round),
          fmt::format("{:g}", row.sampling_rate),
          fmt::format("{:g}", row.noise_multiplier),
          std::to_string(row.steps),
          epsilon_text(row.rdp),
          optional_text(row.pld),
          row.limit ? budget_figure(*row.limit) : "-",
          row.limit ? budget_figure(left_of(*row.limit, row.epsilon)) : "-"};
      if (is_shared) cells.push_back(epsilon_text(row.collusion_epsilon));
      if (has_phases) cells.emplace_back(row.phase());
      table.add_row(std::move(cells));
    }
  }
  return table.str();
}

std::string summary_table(const std::vector<HospitalBudget>& budgets, bool is_whole) {
  const bool is_shared = worst_collusion(budgets).has_value();
  std::vector<TextTable::Column> columns{{"hospital"}, {"epsilon spent", Align::right}};
  const auto add_columns = [&columns](std::initializer_list<const char*> headings) {
    for (const char* heading : headings) columns.push_back({heading, Align::right});
  };
  if (is_shared) add_columns({privacy::collusion_heading});
  if (is_whole) add_columns({"RDP", "PLD"});
  add_columns({"budget", "left", is_whole ? "rounds that fit" : "more rounds that fit", "delta"});
  if (is_whole) add_columns({"total delta"});
  TextTable table{std::move(columns)};
  for (const auto& [name, report, last, head] : budgets) {
    std::vector<std::string> cells{name, epsilon_text(report.spent.epsilon)};
    if (is_shared)
      cells.push_back(
          epsilon_text(report.collusion ? report.collusion->epsilon : report.spent.epsilon));
    if (is_whole)
      cells.insert(cells.end(),
                   {epsilon_text(report.spent.rdp.epsilon), optional_text(report.spent.pld)});
    cells.insert(
        cells.end(),
        {budget_figure(report.budget), budget_figure(left_of(report.budget, report.spent.epsilon)),
         endless(report) ? std::string{"unlimited"} : std::to_string(report.rounds_that_fit),
         is_whole ? fmt::format("{:g}", report.delta) : delta_text(report.delta_total)});
    if (is_whole) cells.push_back(delta_text(report.delta_total));
    table.add_row(std::move(cells));
  }
  return table.str();
}

std::string accounts_summary(std::vector<HospitalBudget> budgets, bool is_whole) {
  constexpr std::size_t most_accounts = 7, most_remarks = 6;
  const std::string remarks = remark_lines(budgets, is_whole ? SIZE_MAX : most_remarks);
  const std::string claim =
      privacy::claim_line(budgets.empty() ? "patient" : to_string(budgets.front().report.unit));
  std::string others;
  if (!is_whole && budgets.size() > most_accounts + 1) {
    std::ranges::stable_sort(budgets, std::greater{},
                             [](const HospitalBudget& one) { return one.report.spent.epsilon; });
    others = fmt::format("{} more hospitals have spent at most as much\n",
                         budgets.size() - most_accounts);
    budgets.erase(budgets.begin() + most_accounts, budgets.end());
  }
  const char* accountants =
      "The budget limits the smaller of two upper bounds: that of Renyi DP (RDP), and the tighter "
      "one of\nthe privacy loss distribution (PLD)\n";
  return summary_table(budgets, is_whole) + others + claim + (is_whole ? accountants : "") +
         remarks;
}

EpsilonPlot budget_plot(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets) {
  EpsilonPlot plot;
  plot.title = "Epsilon spent by round: " + record.run;
  std::string unit = "patient";
  for (const HospitalBudget& budget : budgets) {
    EpsilonCurve curve;
    curve.hospital = budget.subject();
    curve.budget = budget.report.budget;
    const privacy::BudgetReportRow* last = nullptr;
    for (const auto& row : budget.report.rows) {
      if (last != nullptr && row.run != last->run) {
        curve.boundaries.push_back({curve.epsilon.size(), row.run});
      }
      if (last != nullptr && row.is_of_the_round_of(*last)) {
        curve.epsilon.pop_back();  // a point is a round, not a row
        curve.rdp.pop_back();
        curve.collusion.pop_back();
      }
      curve.epsilon.push_back(row.epsilon);
      curve.rdp.push_back(row.rdp);
      curve.collusion.push_back(row.collusion_epsilon);
      last = &row;
    }
    if (!budget.report.collusion) curve.collusion.clear();
    if (!curve.epsilon.empty()) unit = to_string(budget.report.unit);
    plot.curves.push_back(std::move(curve));
  }
  plot.caption = {
      fmt::format("unit: {}; neighbours: one {} added or removed; delta {:g}; DP-SGD with Poisson "
                  "sampling",
                  unit, unit, record.delta),
      "epsilon is the smaller of two upper bounds (PLD and RDP) for everything on record for each "
      "data set"};
  if (const auto worst = worst_collusion(budgets)) plot.caption.push_back(collusion_remark(*worst));
  return plot;
}

}  // namespace hippocrypt::app
