// Shows the scores that `eval classification --run` has stored.

#include <fmt/format.h>

#include "records/report/html_parts.hpp"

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

}  // namespace

std::string label_section(const ReportData& data) {
  if (!data.labels) return {};
  std::string tables = data.labels->adapters.empty() ? "" : label_table(*data.labels);
  for (const LabelResults& field : data.labels->fields) {
    if (!field.adapters.empty()) tables += label_table(field);
  }
  return html_section("Classification",
                      tables + html_paragraph("The 95 % confidence intervals are over patients."));
}

}  // namespace hippocrypt::app
