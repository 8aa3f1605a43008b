#include "app/records/runs/run_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>

#include "app/common/quantities.hpp"
#include "app/records/result/result_files.hpp"
#include "app/records/runs/budget_tables.hpp"
#include "app/settings/suggest.hpp"
#include "base/replace_all.hpp"
#include "base/text_table.hpp"
#include "privacy/ledger/guarantee.hpp"
#include "privacy/statement/spending.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::app {

std::string loss_table(const federation::RunRecord& record) {
  TextTable table{{{"hospital"},
                   {"held-out loss before", Align::right},
                   {"after", Align::right},
                   {"change", Align::right},
                   {"steps", Align::right},
                   {"rounds skipped", Align::right},
                   {"failure"}}};
  for (const auto& hospital : record.hospitals) {
    table.add_row(
        {hospital.name, figure_text(hospital.loss_before), figure_text(hospital.loss_after),
         change_text(hospital.loss_before, hospital.loss_after), std::to_string(hospital.steps),
         std::to_string(hospital.rounds_sat_out), hospital.failure});
  }
  return table.str();
}

std::string large_summary(const federation::RunRecord& record) {
  double before = 0, after = 0;
  std::size_t count = 0;
  for (const auto& hospital : record.hospitals) {
    if (!std::isfinite(hospital.loss_before) || !std::isfinite(hospital.loss_after)) continue;
    before += hospital.loss_before;
    after += hospital.loss_after;
    ++count;
  }
  const auto all = static_cast<double>(std::max<std::size_t>(count, 1));
  return fmt::format(
      "held-out loss, mean of {} hospitals: {:.4f} before, {:.4f} after\n"
      "(`hippocrypt report` and `hippocrypt budget` show every hospital and round)\n",
      count, before / all, after / all);
}

std::string spending_line(const StoredResult& result) {
  if (!federation::is_private(result.record) && result.record.rounds_planned > 0) return {};
  std::vector<privacy::Spending> accounts;
  accounts.reserve(result.budgets.size());
  for (const HospitalBudget& one : result.budgets)
    accounts.push_back(
        {one.report.spent.epsilon, one.report.collusion, one.report.budget, one.subject()});
  return worst_spending(accounts);
}

std::string rounds_or_where(const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets) {
  constexpr std::size_t most_rows = 100;
  std::size_t rows = 0;
  for (const auto& budget : budgets) rows += budget.report.rows.size();
  if (rows <= most_rows) return round_table(budgets);
  return fmt::format("({} rows of rounds; to see them: hippocrypt budget {} --verbose)\n", rows,
                     record.run);
}

std::string end_summary(const StoredResult& result) {
  const federation::RunRecord& record = result.record;
  std::vector<std::string> failing;
  for (const auto& hospital : record.hospitals) {
    if (hospital.failure.empty()) continue;
    failing.push_back("failed:  " + hospital.name + ": " + hospital.failure + '\n');
  }
  std::string text = fmt::format("outcome: {}, {} of {} rounds; {} of {} hospitals succeeded\n",
                                 to_string(record.status), record.rounds, record.rounds_planned,
                                 record.hospitals.size() - failing.size(), record.hospitals.size());
  for (const auto& line : failing) text += line;
  text += rounds_entry(record, result.rounds);
  std::optional<std::uint64_t> fit;
  for (const auto& [name, report, last, head] : result.budgets) {
    if (record.rounds_planned > 0 && !has_no_limit(report.budget, report.collusion))
      fit = std::min(fit.value_or(UINT64_MAX), report.rounds_that_fit);
  }
  std::string spent = spending_line(result);
  if (!spent.empty()) spent += fit ? fmt::format("; {} more rounds fit\n", *fit) : "\n";
  return text + "privacy: " + spent + headline_lines(result.statement);
}

std::string_view relation_of(const std::vector<HospitalBudget>& budgets) {
  privacy::StepCounts all;
  for (const auto& budget : budgets) all.replace_one += budget.report.counts.replace_one;
  return to_string(all.relation());
}

std::string caveat_lines(const std::vector<HospitalBudget>& budgets) {
  std::map<std::string, std::vector<std::string>> hospitals_of;
  for (const auto& budget : budgets) {
    for (const auto& caveat : budget.report.caveats()) hospitals_of[caveat].push_back(budget.name);
  }
  std::string text;
  for (const auto& [caveat, names] : hospitals_of)
    text += fmt::format("{}: {}\n", hospital_list(names), caveat);
  return text;
}

std::string headline_lines(const privacy::Statement& statement) {
  const privacy::Clause early = privacy::clause("stopped_early");
  const bool is_early =
      std::ranges::count(statement.further_assumptions, early.code, &privacy::Clause::code) > 0;
  return without_controls(headline(statement)) + '\n' + (is_early ? early.sentence() + '\n' : "");
}

std::string practice_lines(const privacy::Statement& statement,
                           const federation::RunRecord& record) {
  const auto has_own_ledger = [](const federation::HospitalRecord& one) {
    return !one.ledger.empty() && !std::filesystem::path{one.ledger}.is_absolute();
  };
  const bool is_whole_practice = record.rounds == record.rounds_planned &&
                                 std::ranges::all_of(record.hospitals, has_own_ledger);
  return is_whole_practice ? privacy::practice_headline(statement) : "";
}

std::string verdict_lines(const StoredResult& result) {
  std::string shared = result.evaluation ? result_lines(*result.evaluation, result.folder) : "";

  std::string text = result.training ? "trained: " + result.training->text() + '\n' : "";
  if (!result.verdict) return text + shared;
  text += '\n';
  if (const std::string scores = hospital_scores_text(*result.verdict); !scores.empty())
    text += scores + '\n';
  if (!result.verdict->evaluation.empty()) {
    text += fmt::format("To score all held-out notes: hippocrypt eval {} --run {}\n",
                        result.verdict->evaluation, shell_word(result.folder.string()));
  }
  return text + result.verdict->sentence + '\n' + shared;
}

}  // namespace hippocrypt::app
