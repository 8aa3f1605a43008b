#include "app/records/runs/budget_tables.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "app/common/quantities.hpp"
#include "app/records/runs/account_history.hpp"
#include "base/text_table.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {
namespace {

std::string optional_text(const std::optional<double>& value) {
  return value.has_value() ? epsilon_text(*value) : std::string{"-"};
}

std::string cohort_remark(const privacy::BudgetReport& report) {
  const std::string text = "these figures are those of the cohort " + report.cohort;
  if (report.other_cohorts.empty()) return text;
  return text + "; `budget --accounts` also has those of " + word_list(report.other_cohorts, "and");
}

/// Tells the run's own figure from the account's, if later runs have charged it.
std::string later_runs_remark(const std::string& run, const privacy::BudgetReport& report) {
  const auto spent = [&report](const privacy::BudgetReportRow& event) {
    const std::string text =
        privacy::spent_text({event.epsilon, {}, event.limit.value_or(HUGE_VAL)});
    return event.delta == report.delta ? text : fmt::format("{} at delta {:g}", text, event.delta);
  };
  if (report.today) return "later runs have left this account with " + spent(*report.today);
  const privacy::BudgetReportRow* own = report.after_run(run);
  if (report.history.empty() || own == &report.history.back()) return {};
  if (own == nullptr)
    return "this run has charged nothing, so these figures are those of other runs";
  return "these figures include later runs; this run left the account with " + spent(*own);
}

/// Returns all that qualifies an account's figure, with what limits the guarantee first.
std::vector<std::string> qualifications_of(const std::string& run,
                                           const privacy::BudgetReport& report) {
  privacy::StepCounts capped;  // the statement has the other caveats
  capped.all = report.counts.all;
  capped.replace_one = report.counts.replace_one;
  std::vector<std::string> all = privacy::caveats(capped);
  if (std::string later = later_runs_remark(run, report); !later.empty())
    all.push_back(std::move(later));
  if (report.names_cohort()) all.push_back(cohort_remark(report));
  if (report.epsilon_if_ids_changed) {
    all.push_back(privacy::clause("ids_in_doubt").text + "; " +
                  privacy::all_cohorts_remark(*report.epsilon_if_ids_changed, report.delta));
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
  std::ranges::move(privacy::remarks(report.spent, report.steps, report.delta),
                    std::back_inserter(all));
  return all;
}

/// Gives each remark once, with the hospitals that it is about, in at most `most` lines.
std::string remark_lines(const std::string& run, const std::vector<HospitalBudget>& budgets,
                         std::size_t most) {
  std::vector<std::string> remarks;
  std::map<std::string, std::vector<std::string>> hospitals_of;
  for (const HospitalBudget& budget : budgets) {
    for (const std::string& remark : qualifications_of(run, budget.report)) {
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

}  // namespace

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
  std::string reasons;
  for (const auto& [name, report, last, head] : budgets) {
    for (const privacy::BudgetReportRow& row : report.history) {
      const auto if_charged = [&row](double value) {
        return row.is_charge() ? fmt::format("{:g}", value) : "-";
      };
      std::vector<std::string> cells{name,
                                     row.run,
                                     row.label(),
                                     if_charged(row.sampling_rate),
                                     if_charged(row.noise_multiplier),
                                     std::to_string(row.steps),
                                     epsilon_text(row.rdp),
                                     optional_text(row.pld),
                                     row.limit ? budget_figure(*row.limit) : "-",
                                     left_cell(row)};
      if (is_shared) cells.push_back(epsilon_text(row.collusion_epsilon));
      if (has_phases)
        cells.emplace_back(row.kind == privacy::AccountEvent::round ? row.phase() : "-");
      table.add_row(std::move(cells));
      if (!row.is_charge()) reasons += reason_line(name, row);
    }
  }
  return table.str() + reasons;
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
         has_no_limit(report.budget, report.collusion) ? std::string{"unlimited"}
                                                       : std::to_string(report.rounds_that_fit),
         is_whole ? fmt::format("{:g}", report.delta) : delta_text(report.delta_total)});
    if (is_whole) cells.push_back(delta_text(report.delta_total));
    table.add_row(std::move(cells));
  }
  return table.str();
}

std::string accounts_summary(const std::string& run, std::vector<HospitalBudget> budgets,
                             bool is_whole) {
  constexpr std::size_t most_accounts = 7, most_remarks = 6;
  const std::string remarks = remark_lines(run, budgets, is_whole ? SIZE_MAX : most_remarks);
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

}  // namespace hippocrypt::app
