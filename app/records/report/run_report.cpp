#include "app/records/report/run_report.hpp"

#include <algorithm>

#include "app/records/report/html_report.hpp"
#include "app/records/result/result_files.hpp"
#include "app/records/result/result_page.hpp"
#include "app/records/runs/budget_curves.hpp"
#include "app/records/runs/run_result.hpp"
#include "base/file.hpp"
#include "federation/client/state/ledger_statement.hpp"
#include "federation/evaluation/evaluation_file.hpp"
#include "privacy/ledger/guarantee.hpp"

namespace hippocrypt::app {
namespace {

PrivacyRow privacy_row_of(const HospitalBudget& budget, const std::string& run) {
  const auto& report = budget.report;
  auto remarks = privacy::remarks(report.spent, report.steps, report.delta);
  for (auto& caveat : report.caveats()) remarks.push_back(std::move(caveat));
  const bool is_charged = report.after_run(run) != nullptr;
  if (!is_charged) remarks.emplace_back("this run has charged nothing, so the figures are today's");
  if (report.today) remarks.emplace_back("later runs have charged it too, and are not shown");
  PrivacyRow row{budget.subject(),   report.spent.epsilon, report.budget,    report.rounds_that_fit,
                 report.delta_total, std::move(remarks),   report.collusion, is_charged};
  if (is_charged) row.history = report.history;
  return row;
}

/// What the ledgers say; of an aggregator's run, what hospitals have reported.
Status gather_budgets(const std::filesystem::path& folder, ReportData& data) {
  if (has_no_ledgers(data.record)) {
    HIPPOCRYPT_TRY(data.reported, read_reported(folder));
    return {};
  }
  HIPPOCRYPT_TRY(auto budgets, read_budgets(folder, data.record));
  data.has_shared_noise = worst_collusion(budgets).has_value();
  for (const auto& budget : budgets) {
    data.privacy.push_back(privacy_row_of(budget, data.record.run));
    data.delta = std::max(data.delta, budget.report.delta);
    if (!budget.report.rows.empty()) data.unit = to_string(budget.report.unit);
  }
  std::erase_if(budgets, [&data](const HospitalBudget& one) {
    return one.report.after_run(data.record.run) == nullptr;
  });
  data.epsilon = budget_plot(data.record, budgets);
  return {};
}

}  // namespace

Result<std::string> internal_report_of(const std::filesystem::path& folder,
                                       const std::string& software, bool quotes_notes) {
  ReportData data;
  HIPPOCRYPT_TRY(data.record, federation::load_run_record(folder));
  HIPPOCRYPT_TRY(const auto metrics, read_run_metrics(folder));
  data.history = history_of(metrics);
  data.damaged_lines = metrics.damaged;
  // A run that has not ended yet, or never will, says in its metrics how far it came.
  data.record.rounds = std::max(data.record.rounds, data.history.completed());
  data.curve = learning_curve(metrics, data.record);
  HIPPOCRYPT_TRY_VOID(gather_budgets(folder, data));
  HIPPOCRYPT_TRY(data.comparison, load_comparison(folder));
  HIPPOCRYPT_TRY(data.partitions, federation::load_partitions(folder));
  HIPPOCRYPT_TRY(data.own_model, load_own_model(folder));
  HIPPOCRYPT_TRY(data.facts, load_fact_results(folder));
  HIPPOCRYPT_TRY(data.labels, load_label_results(folder));
  if (quotes_notes) {
    HIPPOCRYPT_TRY(data.examples, load_examples(folder));
  }
  HIPPOCRYPT_TRY(data.verdict, load_verdict(folder));
  HIPPOCRYPT_TRY(const auto evaluation, federation::load_evaluation(folder / "adapter"));
  if (evaluation) data.private_evaluation = evaluation->verdict();
  if (const auto history = federation::history_of_run(data.record, folder)) {
    data.model_privacy = model_passage(data.statement.emplace(state_model(*history)), *history);
    data.has_shared_noise |= history->has_shared_noise();
  }
  data.software = software;
  use_titles(data);
  return html_report(data);
}

Result<std::string> shareable_report_of(const std::filesystem::path& folder,
                                        const std::string& software) {
  HIPPOCRYPT_TRY(const auto record, federation::load_run_record(folder));
  HIPPOCRYPT_TRY(const auto shared, load_shared_result(folder));
  if (shared) return result_page(*shared);
  if (!is_there(folder / "adapter" / federation::adapter_statement_file))
    HIPPOCRYPT_TRY_VOID(check_ledgers(folder, record));  // refuses an older copy of a ledger
  HIPPOCRYPT_TRY(const auto history, federation::history_of_run(record, folder));
  SharedResult unscored{record.run, {}, history, state_model(history), std::nullopt};
  unscored.rounds = federation::rounds_held(record, folder);
  unscored.steps_per_round = record.steps_per_round;
  return result_page(unscored, software);
}

}  // namespace hippocrypt::app
