#include "app/records/plot/epsilon_plot.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <set>
#include <utility>

#include <fmt/core.h>
#include "base/text_table.hpp"
#include "privacy/statement/figures.hpp"

namespace hippocrypt::app {
namespace {

constexpr double far_above = 4.0;  // a budget this many times the largest epsilon is not drawn

}  // namespace

double EpsilonCurve::limit_at(double rounds) const {
  const auto round = static_cast<std::size_t>(std::max(std::ceil(rounds), 1.0));
  return round < limits.size() ? limits[round - 1] : budget;
}

EpsilonPlot with_few_curves(EpsilonPlot plot) {
  constexpr std::size_t most_curves = 5, most_names = 3;
  std::vector<EpsilonCurve> all = std::exchange(plot.curves, {});
  while (!all.empty()) {
    EpsilonCurve first = all.front();
    std::vector<std::string> names;
    std::erase_if(all, [&](const EpsilonCurve& other) {
      const bool is_equal =
          other.epsilon == first.epsilon && other.budget == first.budget &&
          other.limits == first.limits &&
          (first.epsilon.empty() || other.spent().epsilon == first.spent().epsilon);
      if (is_equal) names.push_back(other.hospital);
      return is_equal;
    });
    first.hospital = names.size() > most_names
                         ? fmt::format("{} and {} more", names.front(), names.size() - 1)
                         : word_list(names, "and");
    plot.curves.push_back(std::move(first));
  }
  if (plot.curves.size() <= most_curves) return plot;
  std::ranges::stable_sort(plot.curves, std::greater{}, [](const EpsilonCurve& curve) {
    return curve.epsilon.empty() ? 0 : curve.spent().epsilon;
  });
  plot.title += fmt::format(" (the {} highest of {} curves)", most_curves, plot.curves.size());
  plot.curves.resize(most_curves);
  return plot;
}

double tick_step(double extent, int ticks) {
  const double raw = extent / ticks;
  const double power = std::pow(10.0, std::floor(std::log10(raw)));
  double step = 10.0 * power;
  for (const double factor : {5.0, 2.0, 1.0}) {
    if (raw <= factor * power * (1.0 + 1e-9)) step = factor * power;
  }
  return step;
}

AxisScale axis_scale(double value, int ticks) {
  if (!(value > 0.0) || std::isinf(value)) return {1.0, 1.0 / ticks};
  const double step = tick_step(value, ticks);
  return {step * std::ceil(value / step * (1.0 - 1e-9)), step};
}

AxisRange axis_range(double low, double high, int ticks) {
  if (!(high > low)) {
    const double margin = low == 0 ? 1 : 0.05 * std::abs(low);
    low -= margin;
    high += margin;
  }
  const double step = tick_step(high - low, ticks);
  return {step * std::floor(low / step + 1e-9), step * std::ceil(high / step - 1e-9), step};
}

AxisScale epsilon_scale(const EpsilonPlot& plot, int ticks) {
  double largest = 0.0;
  for (const EpsilonCurve& curve : plot.curves) {
    for (const auto* values : {&curve.epsilon, &curve.rdp}) {
      for (const double value : *values) {
        if (std::isfinite(value)) largest = std::max(largest, value);
      }
    }
    const double last = curve.after_rounds.value_or(EpsilonBounds{}).rdp;
    if (std::isfinite(last)) largest = std::max(largest, last);
  }
  double shown = largest;
  for (const double budget : budgets_of(plot)) {
    if (largest == 0.0 || budget <= far_above * largest) shown = std::max(shown, budget);
  }
  return axis_scale(1.04 * shown, ticks);
}

std::size_t longest(const EpsilonPlot& plot) {
  std::size_t rounds = 1;
  for (const EpsilonCurve& curve : plot.curves) rounds = std::max(rounds, curve.epsilon.size());
  return rounds;
}

std::vector<double> budgets_of(const EpsilonPlot& plot) {
  std::set<double> budgets;
  for (const EpsilonCurve& curve : plot.curves) {
    budgets.insert(curve.budget);
    budgets.insert_range(curve.limits);
  }
  budgets.erase(std::numeric_limits<double>::infinity());
  return {budgets.begin(), budgets.end()};
}

double value_at(const std::vector<double>& values, double rounds) {
  if (rounds <= 0.0) return 0.0;
  const auto size = static_cast<double>(values.size());
  if (rounds > size) return std::numeric_limits<double>::infinity();
  const auto below = static_cast<std::size_t>(std::ceil(rounds)) - 1;
  const double before = below == 0 ? 0.0 : values[below - 1];
  return before + (rounds - static_cast<double>(below)) * (values[below] - before);
}

std::string tick_text(double value) { return fmt::format("{:.6g}", value); }

LineChart epsilon_chart(const EpsilonPlot& plot) {
  LineChart chart{plot.title, "rounds on the data set, all runs", "epsilon spent", {}};
  chart.from_zero = true;
  chart.caption = plot.caption;
  chart.bound_name = "RDP bound alone";
  const auto from_start = [](const std::vector<double>& values) {
    std::vector<Point> points{{0, 0}};
    for (const double value : values) points.push_back({static_cast<double>(points.size()), value});
    return points;
  };
  std::set<std::pair<std::size_t, std::string>> begun;  // Hospitals' runs often begin together.
  for (const EpsilonCurve& curve : plot.curves) {
    const std::string figure =
        curve.epsilon.empty()
            ? std::string{"nothing spent"}
            : fmt::format("{}, RDP {}", privacy::epsilon_text(curve.spent().epsilon, 2),
                          privacy::epsilon_text(curve.spent().rdp, 2));
    ChartSeries series{curve.hospital, from_start(curve.epsilon), figure, from_start(curve.rdp)};
    if (curve.after_rounds) {
      series.points.push_back({series.points.back().x, curve.after_rounds->epsilon});
      series.bound.push_back({series.bound.back().x, curve.after_rounds->rdp});
    }
    chart.series.push_back(std::move(series));
    for (const RunBoundary& one : curve.boundaries) begun.emplace(one.rounds_before, one.run);
  }
  for (const auto& [rounds, run] : begun) chart.marks.push_back({static_cast<double>(rounds), run});
  const double top = epsilon_scale(plot, 6).top;
  for (const double budget : budgets_of(plot)) {
    const bool is_current = std::ranges::contains(plot.curves, budget, &EpsilonCurve::budget);
    chart.levels.push_back({budget > top ? std::numeric_limits<double>::infinity() : budget,
                            fmt::format("{}budget {:g}{}", is_current ? "" : "earlier ", budget,
                                        budget > top ? " (above)" : "")});
  }
  return chart;
}

}  // namespace hippocrypt::app
