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
  const task::TaskConfig& task = findings.arms.base.task;
  const char* name = type_of(task).has_free_answers ? nullptr : task_measure_name(task);
  return measure.key == std::string_view{"f1"} && name != nullptr ? fmt::format("{} in %", name)
                                                                  : measure.title;
}

/// A point for each arm, or with several epsilons a curve for each section.
LineChart measure_chart(const Findings& findings, const MeasureValues& taken) {
  const Measure& measure = taken.measure;
  const std::size_t levels = findings.arms.all.size() / findings.comparison.sections.size();
  const bool is_curve = levels > 1;
  LineChart chart{.title = measure.title,
                  .x_label = is_curve ? "epsilon (lower is more private)" : "",
                  .y_label = axis_label(findings, measure),
                  .series = {},
                  .from_zero = !measure.is_quality(),
                  .is_joined = is_curve};
  if (is_curve) {
    for (std::size_t i = 0; i < levels; ++i) chart.x_names.push_back(findings.arms.all[i].level);
    std::reverse(chart.x_names.begin(), chart.x_names.end());  // the largest is the first arm
  } else {
    for (const Arm& arm : findings.arms.all) chart.x_names.push_back(arm.name);
  }
  for (std::size_t i = 0; i < taken.values.size(); ++i) {
    const std::size_t place = i % chart.x_names.size();
    const std::size_t x = is_curve ? levels - 1 - place : place;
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

/// Has each arm's held-out loss as a mean over the seeds. Rounds of different arms may differ in
/// length, so the axis counts epochs.
LineChart curves_chart(const Findings& findings) {
  LineChart chart{"Held-out loss by epoch, for each arm", "epochs", "held-out loss", {}};
  chart.is_wide = true;
  chart.series_noun = "arms";
  for (std::size_t i = 0; i < findings.arms.all.size(); ++i) {
    const Arm& arm = findings.arms.all[i];
    const double round_epochs = arm.config.run.steps_per_round * arm.config.privacy.sampling_rate;
    auto points = curve_points(mean_curve(findings.results.curves[i]), &RoundLosses::heldout);
    for (Point& point : points) point.x *= round_epochs;
    chart.series.push_back({arm.name, std::move(points)});
  }
  return chart;
}

std::string varying_section(const Arms& arms) {
  if (arms.varying.empty()) return {};
  std::vector<HtmlColumn> columns{{"setting", "name"}};
  for (const Arm& arm : arms.all) columns.push_back({arm.name, "name"});
  std::vector<std::vector<std::string>> rows;
  for (const auto& [key, values] : arms.varying) {
    rows.push_back({key});
    rows.back().insert(rows.back().end(), values.begin(), values.end());
  }
  return html_section(
      "What else differs",
      html_paragraph("The recipe has derived these settings differently for the arms. A value in "
                     "the federation's file holds for all of them.") +
          html_table(columns, rows));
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
  std::vector<std::string> names;
  const auto write = [&](const std::string& name, const LineChart& chart) -> Status {
    names.push_back(name);
    HIPPOCRYPT_TRY_VOID(write_svg(chart, folder / (name + ".svg")));
    return write_png(chart, folder / (name + ".png"));
  };
  for (const MeasureValues& taken : findings.results.measures) {
    if (taken.measure.is_random())
      HIPPOCRYPT_TRY_VOID(write(taken.measure.key, measure_chart(findings, taken)));
  }
  const LineChart curves = curves_chart(findings);
  if (!curves.series.front().points.empty()) HIPPOCRYPT_TRY_VOID(write("curves", curves));
  return names;
}

std::string findings_page(const Findings& findings) {
  const std::string& title = findings.comparison.title;
  std::string body =
      "<h1>" + markup_text(title) + "</h1>\n" + html_paragraph(findings_legend(findings));
  for (const std::string& warning : findings.results.warnings) {
    body += "<p class=\"warn\">Warning: " + markup_text(warning) + "</p>\n";
  }
  for (const auto& taken : findings.results.measures) {
    if (taken.measure.is_shown) body += measure_section(findings, taken);
  }
  body += html_section("Learning curves", line_chart(curves_chart(findings))) +
          varying_section(findings.arms);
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
