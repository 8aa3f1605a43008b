// Shows the scores that `eval classification --run` has stored.

#include <fmt/format.h>

#include "records/report/html_parts.hpp"

namespace hippocrypt::app {

std::string label_section(const ReportData& data) {
  if (!data.labels) return {};
  const auto cell = [](const std::optional<LabelEstimate>& one) {
    if (!one) return std::string{"-"};
    return fmt::format("{:.1f} % ({:.1f} to {:.1f})", 100 * one->value, 100 * one->low,
                       100 * one->high);
  };
  std::vector<std::vector<std::string>> rows;
  for (const LabelResult& result : data.labels->adapters) {
    rows.push_back({result.adapter, cell(result.accuracy), cell(result.macro_f1),
                    cell(result.auroc), cell(result.calibration_error)});
  }
  return html_section(
      "Classification",
      html_paragraph(fmt::format("The labels of {} notes of {} held-out patients were scored. The "
                                 "95 % confidence intervals are over patients.",
                                 data.labels->notes, data.labels->patients)) +
          html_table({{"adapter", "name"},
                      {"accuracy", "number"},
                      {"macro F1", "number"},
                      {"AUROC", "number"},
                      {"calibration error", "number"}},
                     rows));
}

}  // namespace hippocrypt::app
