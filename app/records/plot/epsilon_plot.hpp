#pragma once
// What is drawn: epsilon against rounds, and the scale of its axes.

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "app/records/plot/line_chart.hpp"

namespace hippocrypt::app {

/// Where a run's rounds end and another's begin.
struct RunBoundary {
  std::size_t rounds_before;
  std::string run;  ///< that begins
};

struct EpsilonBounds {
  double epsilon = 0, rdp = 0;
};

/// A hospital's account, over all rounds on record for its data set.
struct EpsilonCurve {
  std::string hospital;
  std::vector<double> epsilon;  ///< after round 1, 2 ...; infinite values are not drawn
  std::vector<double> rdp;      ///< as many: the Renyi bound, never below epsilon
  std::vector<RunBoundary> boundaries;
  double budget = 0;  ///< is the last limit, and may be infinite
  std::vector<double> collusion =
      {};                           ///< if all other hospitals collude; empty without shared noise
  std::vector<double> limits = {};  ///< at each round; empty: `budget` throughout
  /// Holds the total if an evaluation or another event has followed the last round.
  std::optional<EpsilonBounds> after_rounds = {};

  /// Returns the total. The curve must have a round.
  EpsilonBounds spent() const {
    return after_rounds.value_or(EpsilonBounds{epsilon.back(), rdp.back()});
  }
  /// Returns the limit at the time of a round, which need not be a whole number.
  double limit_at(double rounds) const;
};

struct EpsilonPlot {
  std::string title;
  std::vector<std::string> caption;  ///< lines below: unit, relation, delta
  std::vector<EpsilonCurve> curves;
};

/// Returns the plot with equal curves as one, and with at most the five highest.
EpsilonPlot with_few_curves(EpsilonPlot plot);

/// Returns the chart that a picture of the plot shows.
LineChart epsilon_chart(const EpsilonPlot& plot);

/// Ticks at multiples of `step` from 0 to `top`.
struct AxisScale {
  double top;
  double step;
};

/// Returns 1, 2 or 5 times a power of ten, so that `extent` has about `ticks` ticks.
double tick_step(double extent, int ticks);
/// A scale of such steps that holds `value`.
AxisScale axis_scale(double value, int ticks);
/// The scale of epsilons: of all curves, and of the budgets too, unless they are so far above that
/// the curves would lie on the axis.
AxisScale epsilon_scale(const EpsilonPlot& plot, int ticks);
/// Rounds on the axis, at least 1.
std::size_t longest(const EpsilonPlot& plot);
/// The finite budgets of all times, each once, ascending.
std::vector<double> budgets_of(const EpsilonPlot& plot);
/// A curve's value after `rounds` rounds, linear between them and from 0 at 0; infinity beyond its
/// end.
double value_at(const std::vector<double>& values, double rounds);
/// 0.5, 2, 1000: as few digits as a tick needs.
std::string tick_text(double value);

}  // namespace hippocrypt::app
