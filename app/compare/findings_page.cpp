// A comparison's charts, in one HTML page and as pictures.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "app/compare/findings.hpp"
#include "app/compare/statistics.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/records/page/svg_text.hpp"
#include "app/records/plot/cairo_plot.hpp"
#include "app/records/report/chart.hpp"
#include "app/records/report/html_parts.hpp"

namespace hippocrypt::app::compare {
namespace {

std::string axis_label(const Findings& findings, const Measure& measure) {
  const char* name = task_measure_name(findings.arms.base.task);
  return measure.key == std::string_view{"f1"} && name != nullptr ? fmt::format("{} in %", name)
                                                                  : measure.title;
}

/// A point for each arm, or with several epsilons a curve for each section.
LineChart measure_chart(const Findings& findings, const MeasureValues& taken) {
  const Measure& measure = taken.measure;
  const auto& epsilons = findings.comparison.epsilons;
  const bool is_curve = epsilons.size() > 1;
  LineChart chart{.title = measure.title,
                  .x_label = is_curve ? "epsilon (lower is more private)" : "",
                  .y_label = axis_label(findings, measure),
                  .series = {},
                  .from_zero = !measure.is_quality(),
                  .is_joined = is_curve};
  if (is_curve) {
    for (const double e : epsilons)
      chart.x_names.push_back(std::isinf(e) ? "∞" : fmt::format("{:g}", e));
    std::reverse(chart.x_names.begin(), chart.x_names.end());  // the largest is the first arm
  } else {
    for (const Arm& arm : findings.arms.all) chart.x_names.push_back(arm.name);
  }
  for (std::size_t i = 0; i < taken.values.size(); ++i) {
    const std::size_t place = i % chart.x_names.size();
    const std::size_t x = is_curve ? epsilons.size() - 1 - place : place;
    if (place == 0) {
      const std::string& name = findings.comparison.sections[chart.series.size()].name;
      const char* points =
          findings.comparison.seeds > 1 ? "mean with its 95 % interval" : "one run";
      chart.series.push_back({is_curve && !name.empty() ? name : points, {}});
    }
    const Estimate value = estimate(taken.values[i]);
    chart.series.back().points.push_back(
        {static_cast<double>(x), value.mean * measure.scale, value.margin * measure.scale});
  }
  const bool is_score = measure.is_quality() && measure.kind != MeasureKind::loss;
  if (is_score && std::ranges::min(taken.before) == std::ranges::max(taken.before)) {
    chart.level_name = "before training";
    chart.levels = {{taken.before.front() * measure.scale, chart.level_name}};
    chart.from_zero = true;
  }
  return chart;
}

std::string measure_section(const Findings& findings, const MeasureValues& taken) {
  const auto rows = findings_table(findings.arms, taken);
  std::vector<HtmlColumn> columns;
  for (const std::string& heading : rows.front()) {
    columns.push_back({heading, columns.empty() || heading == "finding" ? "name" : "number"});
  }
  std::string title = taken.measure.title, body;
  title.front() = static_cast<char>(std::toupper(title.front()));
  if (taken.measure.kind == MeasureKind::loss) {
    body = html_paragraph(
        "This is the model's error on patients whose notes it was not trained on. Lower is "
        "better.");
  }
  if (taken.measure.is_random()) body += line_chart(measure_chart(findings, taken));
  return html_section(title, body + html_table(columns, {rows.begin() + 1, rows.end()}));
}

}  // namespace

Result<std::vector<std::string>> write_findings_plots(const Findings& findings,
                                                      const std::filesystem::path& folder) {
  std::vector<std::string> keys;
  for (const MeasureValues& taken : findings.results.measures) {
    if (!taken.measure.is_random()) continue;
    keys.emplace_back(taken.measure.key);
    const LineChart chart = measure_chart(findings, taken);
    HIPPOCRYPT_TRY_VOID(write_svg(chart, folder / (keys.back() + ".svg")));
    HIPPOCRYPT_TRY_VOID(write_png(chart, folder / (keys.back() + ".png")));
  }
  return keys;
}

std::string findings_page(const Findings& findings) {
  const std::string& title = findings.comparison.title;
  std::string body =
      "<h1>" + markup_text(title) + "</h1>\n" + html_paragraph(findings_legend(findings));
  for (const std::string& warning : findings.results.warnings) {
    body += "<p class=\"warn\">Warning: " + markup_text(warning) + "</p>\n";
  }
  for (const auto& taken : findings.results.measures) body += measure_section(findings, taken);
  std::string details;
  for (const Arm& arm : findings.arms.all) {
    details += html_details(
        arm.name, fmt::format("<p>The hospitals train {}.</p><pre class=\"scroll\">{}</pre>\n",
                              to_string(arm.hospitals), markup_text(arm.settings)));
  }
  return html_page(title, body + html_section("Settings", details),
                   "Made by hippocrypt compare; this page loads nothing from anywhere.");
}

}  // namespace hippocrypt::app::compare
