// Shows the scores that `eval classification --run` has stored.

#include <fmt/format.h>

#include "app/records/report/html_parts.hpp"

namespace hippocrypt::app {
namespace {

std::string label_table(const LabelResults& results) {
  const auto cell = [](const std::optional<LabelEstimate>& one) {
    if (!one) return std::string{"-"};
    return fmt::format("{:.1f} % ({:.1f} to {:.1f})", 100 * one->value, 100 * one->low,
                       100 * one->high);
  };
  const bool has_codes = results.adapters.back().precision_at_5.has_value();
  std::vector<std::vector<std::string>> rows;
  rows.reserve(results.adapters.size());
  for (const LabelResult& result : results.adapters) {
    rows.push_back({result.adapter, cell(has_codes ? result.micro_f1 : result.accuracy),
                    cell(result.macro_f1), cell(has_codes ? result.precision_at_5 : result.auroc),
                    cell(result.calibration_error)});
  }
  const std::string scope =
      fmt::format("{} {} of {} held-out patients", results.cases,
                  results.cases == results.notes ? "notes" : "cases", results.patients);
  return html_paragraph(results.name.empty()
                            ? fmt::format("The labels of {} were scored.", scope)
                            : fmt::format("The field {} is known in {}.", results.name, scope)) +
         html_table({{"adapter", "name"},
                     {has_codes ? "micro F1" : "accuracy", "number"},
                     {"macro F1", "number"},
                     {has_codes ? "precision at 5" : "AUROC", "number"},
                     {"calibration error", "number"}},
                    rows);
}

std::string trade_section(const LabelResults& results) {
  std::string body;
  for (const TradeTable& table : results.trade) {
    std::vector<HtmlColumn> columns;
    for (const std::string& name : table.rows.front())
      columns.push_back({name, columns.empty() ? "name" : "number"});
    body += html_table(columns, {table.rows.begin() + 1, table.rows.end()}) +
            html_paragraph(table.caption);
  }
  if (body.empty()) return {};
  body += line_chart({"Accuracy of the surest answers on held-out patients",
                      "answered (%)",
                      "accuracy (%)",
                      results.curves,
                      {{90, "90 %"}, {95, "95 %"}, {97, "97 %"}},
                      "targets"});
  return html_section("Answering only when sure", body);
}

}  // namespace

std::string label_section(const ReportData& data) {
  if (!data.labels) return {};
  std::string tables = data.labels->adapters.empty() ? "" : label_table(*data.labels);
  for (const LabelResults& field : data.labels->fields) {
    if (!field.adapters.empty()) tables += label_table(field);
  }
  return html_section("Classification",
                      tables + html_paragraph("The 95 % confidence intervals are over patients.")) +
         trade_section(*data.labels);
}

}  // namespace hippocrypt::app
