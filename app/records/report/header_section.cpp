// The top of the page: how it ended, where the model is, what failed; and how the parts compare.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "app/common/quantities.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/report/html_parts.hpp"
#include "app/records/result/passage_formats.hpp"
#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/collusion_wording.hpp"
#include "privacy/statement/release.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

using federation::RunStatus;

constexpr const char* internal_notice =
    "<p class=\"notice bad\"><strong>Internal: this report must stay in the hospital.</strong> It "
    "holds exact losses, counts, times and error messages. "
    "<code>hippocrypt report RUN --shareable</code> writes a page without these.</p>\n";

const char* css_of(RunStatus status) {
  if (status == RunStatus::finished) return "good";
  return status == RunStatus::failed ? "bad" : "warn";
}

/// 2026-01-31T12:00:00.000Z as people write it.
std::string time_text(const std::string& time) {
  if (time.size() < 16) return time.empty() ? "-" : time;
  return time.substr(0, 10) + " " + time.substr(11, 5) + " UTC";
}

/// An aggregator knows only what hospitals chose to report and have signed.
std::string spending_answer(const ReportData& data) {
  std::vector<privacy::Spending> accounts;
  accounts.reserve(data.privacy.size());
  for (const PrivacyRow& row : data.privacy) {
    if (row.is_charged) accounts.push_back({row.epsilon, row.collusion, row.budget, row.hospital});
  }
  if (!data.reported)
    return accounts.empty() ? "This run has charged nothing."
                            : "Ledgers: " + worst_spending(accounts) + '.';
  for (const auto& reported : data.reported->latest()) {
    const auto& said = reported.statement;
    if (reported.is_signed)
      accounts.push_back(
          {said.epsilon, federation::collusion_in_unit(said.unit), HUGE_VAL, said.hospital});
  }
  return accounts.empty() ? "No hospital has reported its epsilon."
                          : "As reported: " + worst_spending(accounts) + '.';
}

std::string cost_answer(const ReportData& data) {
  if (!data.statement) return html_paragraph(spending_answer(data));
  return fmt::format(
      "<p class=\"figure\">{}</p>\n{}{}", markup_text(short_headline(*data.statement)),
      html_paragraph(headline(*data.statement)), html_paragraph(spending_answer(data)));
}

std::string facts(const ReportData& data) {
  const auto& record = data.record;
  const std::pair<const char*, std::string> rows[] = {
      {"rounds", fmt::format("{} of {}", record.rounds, record.rounds_planned)},
      {"hospitals", std::to_string(record.hospitals.size())},
      {"backend", record.oracle},
      {"began", time_text(data.history.started)},
      {"took", duration_text(record.seconds)}};
  std::string out = "<dl class=\"facts\">\n";
  for (const auto& [term, value] : rows) {
    out +=
        fmt::format("<div><dt>{}</dt><dd>{}</dd></div>\n", markup_text(term), markup_text(value));
  }
  return out + "</dl>\n";
}

std::string answer_card(const char* question, const std::string& body) {
  return fmt::format("<div class=\"card\"><h2>{}</h2>\n{}</div>\n", question, body);
}

std::string benefit_answer(const ReportData& data) {
  if (!data.verdict && !data.private_evaluation.empty())
    return html_paragraph(data.private_evaluation);
  if (!data.verdict) return html_paragraph("No measure of this run is on record here.");
  const Verdict& verdict = *data.verdict;
  const auto figure = [&verdict](double value) {
    return verdict.is_of_loss() ? figure_text(value, 2) : fmt::format("{:.1f} %", 100 * value);
  };
  const char* css = verdict.outcome == Verdict::helped ? "good" : "warn";
  const std::string cause =
      verdict.likely_cause.empty() ? "" : " Why: " + verdict.likely_cause + ".";
  return fmt::format("<p class=\"figure {}\">{} → {}</p>\n{}",
                     verdict.outcome == Verdict::worse ? "bad" : css, figure(verdict.before),
                     figure(verdict.after), html_paragraph(verdict.sentence + cause));
}

std::string next_answer(const ReportData& data) {
  if (data.record.adapter.empty()) return html_paragraph("There is no final adapter.");
  std::string answer =
      "<p>Adapter: <code>" + markup_text(data.record.adapter) +
      "</code></p>\n<p>Use, evaluate or download it with <code>hippocrypt console</code>.</p>\n";
  if (!data.statement) return answer;
  return answer + html_paragraph(fmt::format("{} {}", privacy::release_question,
                                             release_answer(release_of(*data.statement))));
}

std::string answer_cards(const ReportData& data) {
  return "<div class=\"answers\">\n" + answer_card("Did it help?", benefit_answer(data)) +
         answer_card("What did it cost?", cost_answer(data)) +
         answer_card("What next?", next_answer(data)) + "</div>\n";
}

std::string failures(const ReportData& data) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& hospital : data.record.hospitals) {
    if (!hospital.failure.empty()) rows.push_back({hospital.name, hospital.failure});
  }
  if (rows.empty()) return {};
  return "<h3 class=\"bad\">Hospitals that failed</h3>\n" +
         html_table({{"hospital", "name"}, {"cause", "text"}}, rows);
}

}  // namespace

std::string header_section(const ReportData& data) {
  const auto& record = data.record;
  std::string out = fmt::format(
      "<header>\n{}<h1>Run {}</h1>\n<p><span class=\"badge {}\">{}</span>", internal_notice,
      markup_text(record.run), css_of(record.status), to_string(record.status));
  if (data.history.resumed > 0) {
    out += fmt::format(" <span class=\"soft\">resumed {} {}</span>", data.history.resumed,
                       data.history.resumed == 1 ? "time" : "times");
  }
  out += "</p>\n" + answer_cards(data) + facts(data);
  if (data.history.end && !data.history.end->cause.empty()) {
    out += html_paragraph(data.history.end->cause);
  }
  return out + failures(data) + "</header>\n";
}

std::string comparison_section(const ReportData& data) {
  if (data.own_model) return passages_html({data.own_model->passage()});
  if (!data.comparison) return {};
  const Comparison& comparison = *data.comparison;
  const auto change = [&](double loss) { return change_text(comparison.start, loss); };
  const auto row_of = [&](const std::string& name, double loss) -> std::vector<std::string> {
    return {name, figure_text(loss), change(loss),
            comparison.federated < loss ? "worse" : "better"};
  };
  std::vector<std::vector<std::string>> rows;
  std::vector<double> losses;
  for (const auto& [name, loss] : comparison.alone) {
    rows.push_back(row_of(name + " alone", loss));
    if (std::isfinite(loss)) losses.push_back(loss);
  }
  std::sort(losses.begin(), losses.end());
  const auto beaten =
      losses.end() - std::upper_bound(losses.begin(), losses.end(), comparison.federated);
  std::vector<std::vector<std::string>> top{
      {"before training", figure_text(comparison.start), "", ""},
      {"federated", figure_text(comparison.federated), change(comparison.federated), ""}};
  if (rows.size() > 12 && !losses.empty()) {
    top.push_back(row_of("best hospital alone", losses.front()));
    top.push_back(row_of("median", losses[losses.size() / 2]));
    top.push_back(row_of("worst hospital alone", losses.back()));
  } else {
    top.insert(top.end(), rows.begin(), rows.end());
    rows.clear();
  }
  const std::vector<HtmlColumn> columns{
      {"adapter", "name"}, {"loss", "number"}, {"change", "number"}, {"than federated"}};
  std::string body = html_paragraph(
      fmt::format("Held-out loss on the patients of all hospitals together, {} tokens. The "
                  "federated adapter beats {} of the {} that hospitals trained alone with noise.",
                  comparison.pooled_tokens, beaten, comparison.alone.size()));
  body += html_table(columns, top);
  if (!rows.empty()) {
    body +=
        html_details(fmt::format("All {} hospitals alone", rows.size()), html_table(columns, rows));
  }
  std::string pooled = html_section("Federated compared with training alone", body);
  if (comparison.own_notes.empty()) return pooled;
  return passages_html({{"Joining compared with training alone",
                         {comparison.own_notes_sentence},
                         comparison.own_notes}}) +
         pooled;
}

}  // namespace hippocrypt::app
