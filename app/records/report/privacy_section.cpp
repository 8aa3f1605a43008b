// What was spent, and what that promises.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "app/records/page/svg_text.hpp"
#include "app/records/report/chart.hpp"
#include "app/records/report/html_parts.hpp"
#include "app/records/report/layout.hpp"
#include "app/records/result/paid_rounds.hpp"
#include "app/records/result/passage_formats.hpp"
#include "app/records/runs/history_views.hpp"
#include "app/records/runs/run_budgets.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

std::string account_table(const ReportData& data) {
  std::vector<std::vector<std::string>> rows;
  auto accounts = data.privacy;
  const auto share = [](const PrivacyRow& row) { return row.epsilon / row.budget; };
  std::stable_sort(accounts.begin(), accounts.end(),
                   [&](const auto& a, const auto& b) { return share(a) > share(b); });
  for (const auto& row : accounts) {
    const bool endless = has_no_limit(row.budget, row.collusion);
    rows.push_back({row.hospital, privacy::spent_cell({row.epsilon, row.collusion}),
                    budget_text(row.budget),
                    endless ? "unlimited" : std::to_string(row.rounds_left),
                    privacy::delta_text(row.delta_total)});
  }
  return html_long_table("accounts, the closest to its budget first",
                         {{"hospital", "name"},
                          {"epsilon spent", "number"},
                          {"budget", "number"},
                          {"more rounds that fit", "number"},
                          {"total delta", "number"}},
                         rows);
}

using TableRows = std::vector<std::vector<std::string>>;

/// Lists every event of this run. Of an earlier run, it lists only the last one and those that
/// charge nothing, since its own report has the rest.
TableRows history_rows(const PrivacyRow& account, const std::string& run) {
  const std::vector<privacy::BudgetReportRow>& events = account.history;
  TableRows rows;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const privacy::BudgetReportRow& event = events[i];
    const bool ends_run = i + 1 == events.size() || events[i + 1].run != event.run;
    if (event.run != run && event.is_charge() && !ends_run) continue;
    rows.push_back({event.run, event.label(), spent_cell_of(event, account.collusion),
                    event.limit ? budget_text(*event.limit) : "none on record", event.reason});
  }
  return rows;
}

/// Returns a folded table for each history. Hospitals with the same one share it.
std::string history_tables(const ReportData& data) {
  constexpr std::size_t most_tables = 12;
  std::map<TableRows, std::vector<std::string>> hospitals_of;
  for (const PrivacyRow& account : data.privacy) {
    if (!account.history.empty())
      hospitals_of[history_rows(account, data.record.run)].push_back(account.hospital);
  }
  if (hospitals_of.size() > most_tables)
    return html_paragraph("hippocrypt budget RUN --verbose lists every round of each hospital.");
  const std::vector<HtmlColumn> columns{{"run", "name"},
                                        {"round", "text"},
                                        {"epsilon spent after it", "number"},
                                        {"budget then", "number"},
                                        {"reason", "text"}};
  std::string tables;
  for (const auto& [rows, names] : hospitals_of)
    tables += html_details("Every round of " + hospital_list(names), html_table(columns, rows));
  return tables;
}

void add_epsilon_series(LineChart& chart, const std::string& hospital,
                        const std::vector<double>& epsilons) {
  ChartSeries series{hospital, {{0, 0}}};
  for (std::size_t i = 0; i < epsilons.size(); ++i) {
    series.points.push_back({static_cast<double>(i + 1), epsilons[i]});
  }
  if (!epsilons.empty()) chart.series.push_back(std::move(series));
}

std::string reported_chart(const ReportedView& view) {
  LineChart chart{
      "Reported epsilon against rounds, for each hospital", "round", "epsilon spent", {}};
  chart.from_zero = true;
  for (const auto& reported : view.budgets.statements) {
    if (!reported.is_signed) continue;
    const auto& said = reported.statement;
    const bool is_new = chart.series.empty() || chart.series.back().name != said.hospital;
    if (is_new) chart.series.push_back({said.hospital, {}});
    chart.series.back().points.push_back({static_cast<double>(said.round), said.epsilon});
  }
  return line_chart(chart);
}

const std::vector<HtmlColumn> reported_columns{
    {"hospital", "name"}, {"round", "number"}, {"epsilon spent", "number"},
    {"delta", "number"},  {"steps", "number"}, {"unit", "text"},
    {"mark", "text"}};

/// Of an aggregator's run: it has no ledgers.
std::string reported_section(const ReportedView& view) {
  const auto& all = view.budgets.statements;
  const auto latest = view.latest();
  std::string body;
  if (!all.empty()) {
    body = reported_chart(view) +
           html_long_table("last reports", reported_columns, reported_rows(latest));
  }
  if (all.size() > latest.size()) {
    body += html_details("Every round's reports", html_table(reported_columns, reported_rows(all)));
  }
  for (const std::string& name : view.silent) {
    body += html_paragraph(name + " has not reported its budget.");
  }
  return body + html_paragraph(
                    "Ledgers stay with the hospitals. This page shows what they chose to report: "
                    "their own figures, signed with the keys of their certificates. Nobody else "
                    "can check the figures.");
}

}  // namespace

std::string epsilon_chart(const ReportData& data) {
  LineChart chart = epsilon_chart(data.epsilon);
  chart.title = "Epsilon spent against rounds, for each hospital";
  chart.x_label = "rounds on record for the hospital's patients";
  std::erase_if(chart.series, [](const ChartSeries& series) { return series.points.size() < 2; });
  return line_chart(chart);
}

std::string collusion_figure(const ReportData& data) {
  constexpr const char* title = "Epsilon if all other hospitals collude";
  LineChart chart{title, "rounds on record for the hospital's patients", "epsilon spent", {}};
  chart.from_zero = true;
  for (const EpsilonCurve& curve : data.epsilon.curves)
    add_epsilon_series(chart, curve.hospital, curve.collusion);
  return chart.series.empty() ? "" : html_figure(title, line_chart(chart));
}

std::string privacy_section(const ReportData& data) {
  std::string body;
  if (data.model_privacy) {
    Passage model = *data.model_privacy;
    model.heading = "The model";
    body = passages_html({model}, 3);
  }
  body += "<h3>The hospitals' accounts</h3>\n";
  if (data.reported) {
    body += reported_section(*data.reported);
  } else {
    body +=
        account_table(data) +
        html_paragraph(fmt::format(
            "An account that this run has charged is shown as it was at the last of those charges, "
            "with the budget of that time. Earlier runs count too, {}. The total delta adds the "
            "probability that a batch "
            "exceeds a step's capacity.",
            privacy::claim_terms(delta_text(data.delta), data.unit))) +
        history_tables(data);
  }
  for (const auto& row : data.privacy) {
    for (const auto& remark : row.remarks)
      body += html_paragraph(row.hospital + ": " + remark + ".");
  }
  return html_fold("Privacy and its assumptions",
                   body + passages_html(privacy::scope_passages(true, data.has_shared_noise), 3));
}

}  // namespace hippocrypt::app
