#include "app/runs/run_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "app/common/quantities.hpp"
#include "app/common/text_table.hpp"
#include "app/config/suggest.hpp"
#include "privacy/ledger/guarantee.hpp"

namespace hippocrypt::app {

double budget_share(double epsilon, double budget) {
  return std::isfinite(budget) ? epsilon / budget : epsilon * 1e-9;
}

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

std::string rounds_or_where(const federation::RunRecord& record,
                            const std::vector<HospitalBudget>& budgets) {
  constexpr std::size_t most_rows = 100;
  std::size_t rows = 0;
  for (const auto& budget : budgets) rows += budget.report.rows.size();
  if (rows <= most_rows) return round_table(budgets);
  return fmt::format("({} rows of rounds; to see them: hippocrypt budget {})\n", rows, record.run);
}

std::string end_summary(const federation::RunRecord& record,
                        const std::vector<HospitalBudget>& budgets) {
  std::vector<std::string> failing;
  for (const auto& hospital : record.hospitals) {
    if (hospital.failure.empty()) continue;
    failing.push_back("failed:  " + hospital.name + ": " + hospital.failure + '\n');
  }
  std::string text = fmt::format("outcome: {}, {} of {} rounds; {} of {} hospitals succeeded\n",
                                 to_string(record.status), record.rounds, record.rounds_planned,
                                 record.hospitals.size() - failing.size(), record.hospitals.size());
  for (const auto& line : failing) text += line;
  const auto share = [](const HospitalBudget& budget) {
    return budget_share(budget.report.spent.epsilon, budget.report.budget);
  };
  const auto worst =
      std::max_element(budgets.begin(), budgets.end(),
                       [&](const auto& a, const auto& b) { return share(a) < share(b); });
  if (worst == budgets.end()) return text;
  const auto& report = worst->report;
  const bool endless = !std::isfinite(report.budget);
  return text + fmt::format("privacy: worst epsilon {:.2f} of {} at {}; {} more rounds fit\n",
                            report.spent.epsilon,
                            endless ? "no limit" : fmt::format("{:g}", report.budget), worst->name,
                            endless ? "infinitely many" : std::to_string(report.rounds_that_fit));
}

std::string_view relation_of(const std::vector<HospitalBudget>& budgets) {
  privacy::StepCounts all;
  for (const auto& budget : budgets) all.replace_one += budget.report.counts.replace_one;
  return to_string(all.relation());
}

std::string caveat_lines(const std::vector<HospitalBudget>& budgets) {
  std::map<std::string, std::vector<std::string>> hospitals_of;
  for (const auto& budget : budgets) {
    for (const auto& caveat : privacy::caveats(budget.report.counts)) {
      hospitals_of[caveat].push_back(budget.name);
    }
  }
  constexpr std::size_t most_named = 12;
  std::string text;
  for (const auto& [caveat, names] : hospitals_of) {
    const std::string who = names.size() > most_named ? fmt::format("{} hospitals", names.size())
                                                      : word_list(names, "and");
    text += fmt::format("{}: {}\n", who, caveat);
  }
  return text;
}

}  // namespace hippocrypt::app
