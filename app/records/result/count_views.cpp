#include "app/records/result/count_views.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <span>

#include "app/common/text_wrap.hpp"
#include "app/records/page/html_page.hpp"
#include "app/records/page/svg_text.hpp"
#include "base/text_table.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "privacy/statement/spending.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t most_count_bars = 30, count_bar_pitch = 28;
constexpr double count_bars_left = 210, count_bars_width = 500;

std::string count_title(const federation::EvaluationResult& result) {
  return fmt::format(
      "Number of {}s, by {}", result.unit,
      result.settings.counts_annotations() ? "their annotations" : "what the model finds");
}

std::string count_bar(const task::Estimate& count, std::size_t row, double scale, bool is_total) {
  const double high = count_bars_left + scale * count.high;
  return fmt::format(
      R"svg(<g transform="translate(0 {})"><title>{}</title>)svg"
      R"(<text class="end" x="{}" y="18">{}</text>)"
      R"(<rect class="bar b{}" x="{}" y="4" width="{:.1f}" height="20" opacity="0.6"/>)"
      R"(<path class="interval" d="M{:.1f} 9v10m0 -5H{:.1f}m0 -5v10"/>)"
      R"(<text x="{:.1f}" y="18">{:.0f} <tspan class="tick">({:.0f} to {:.0f})</tspan></text></g>)"
      "\n",
      row * count_bar_pitch, markup_text(count.name), count_bars_left - 10,
      markup_text(shortened(count.name)), is_total ? 1 : 0, count_bars_left, scale * count.value,
      count_bars_left + scale * count.low, high, high + 8, count.value, count.low, count.high);
}

}  // namespace

Passage count_passage(const federation::EvaluationResult& result) {
  Passage passage{"Counts", {count_explanation(result)}};
  if (const double both = result.settings.counting.training.epsilon; both > 0) {
    passage.paragraphs.push_back(fmt::format(
        "This count and the planned training need a budget of {:g} together, or more "
        "after earlier runs. Unless the study was created with --count, keep the budget and set "
        "evaluation.count = \"none\" for a new run to train.",
        both));
  }
  const char* outlook = study_outlook(result);
  if (outlook != nullptr && std::string_view{outlook} != "good") {
    passage.paragraphs.emplace_back(
        "Without evaluation.count, hippocrypt plan shows what else would help, and compares own "
        "with shared noise.");
  }
  passage.table.push_back({result.unit + 's', "count", "95 % interval"});
  for (const task::Estimate& count : patient_estimates(result)) {
    passage.table.push_back({without_controls(count.name), fmt::format("{:.0f}", count.value),
                             fmt::format("{:.0f} to {:.0f}", count.low, count.high)});
  }
  return passage;
}

std::string count_chart(const federation::EvaluationResult& result) {
  auto counts = patient_estimates(result);
  if (counts.empty()) return {};
  const std::size_t totals = result.settings.counting.totals();
  std::ranges::stable_sort(std::span{counts}.subspan(totals), std::greater{},
                           &task::Estimate::value);
  std::string caption = "Bars are counts with noise, and lines are their 95 % intervals.";
  if (counts.size() > most_count_bars) {
    counts.resize(most_count_bars);
    caption += " The chart shows the largest counts, and the table all of them.";
  }
  const double largest = std::max(1.0, std::ranges::max(counts, {}, &task::Estimate::high).high);
  std::string chart =
      fmt::format(R"(<svg class="chart wide" viewBox="0 0 900 {}" role="img" aria-label="{}">)",
                  counts.size() * count_bar_pitch, markup_text(count_title(result)));
  for (std::size_t row = 0; row < counts.size(); ++row)
    chart += count_bar(counts[row], row, count_bars_width / largest, row < totals);
  return html_section(count_title(result), chart + "</svg>\n" + html_paragraph(caption));
}

std::string count_table(const federation::EvaluationResult& result) {
  const Passage passage = count_passage(result);
  const auto& header = passage.table.front();
  TextTable table{{{header[0]}, {header[1], Align::right}, {header[2], Align::right}}};
  for (const auto& row : std::span{passage.table}.subspan(1)) table.add_row(row);
  return table.str();
}

std::string count_lines(const federation::EvaluationResult& result, const std::string& sharing) {
  std::string text = fmt::format("\n{}, {}:\n{}\n", count_title(result),
                                 privacy::cost_text(result.settings.epsilon), count_table(result));
  for (const std::string& paragraph : count_passage(result).paragraphs)
    text += wrap_text(paragraph);
  return fmt::format("{}{}\n{}", text, sharing, wrap_text(without_controls(result.verdict())));
}

}  // namespace hippocrypt::app
