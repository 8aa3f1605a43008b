#pragma once
// Confidence intervals by resampling patients, since the notes of one patient resemble each other.

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <functional>
#include <vector>

#include "base/random.hpp"

namespace hippocrypt::notes {

/// Calls `take` with 1,000 draws of as many patients, with replacement. The draws depend only on
/// the number of patients, so the figures of two models can be compared draw by draw.
inline void for_each_draw(std::size_t patients,
                          const std::function<void(const std::vector<std::size_t>&)>& take) {
  SeededSequence random{1, "patients of an interval"};
  std::vector<std::size_t> drawn(patients);
  for (std::size_t draw = 0; draw < 1000; ++draw) {
    for (std::size_t& patient : drawn) patient = random.below(patients);
    take(drawn);
  }
}

struct ScoreInterval {
  double low = 0, high = 0;
};

/// Returns the middle 95 % of the figures that are numbers, or NaN if there are none.
inline ScoreInterval interval_of(std::vector<double> figures) {
  std::erase_if(figures, [](double figure) { return std::isnan(figure); });
  if (figures.empty()) return {std::nan(""), std::nan("")};
  std::sort(figures.begin(), figures.end());
  const std::size_t tail = figures.size() / 40;
  return {figures[tail], figures[figures.size() - 1 - tail]};
}

/// Returns Wilson's 95 % interval of a share of so many trials.
inline ScoreInterval wilson_interval(double share, double trials) {
  if (trials <= 0) return {0, 1};
  const double spread = 1.96 * 1.96 / trials, centre = share + spread / 2;
  const double half = std::sqrt(spread * (share * (1 - share) + spread / 4));
  return {std::clamp((centre - half) / (1 + spread), 0.0, share),
          std::clamp((centre + half) / (1 + spread), share, 1.0)};
}

/// Returns an interval that contains `value`. Draws lack some rare labels, which biases a figure
/// such as macro F1; if three quarters lie on one side, their median is moved to the value.
inline ScoreInterval interval_around(double value, std::vector<double> draws) {
  std::erase_if(draws, [](double figure) { return std::isnan(figure); });
  if (draws.empty()) return {value, value};
  std::sort(draws.begin(), draws.end());
  const std::size_t quarter = draws.size() / 4;
  const bool is_biased = value < draws[quarter] || value > draws[draws.size() - 1 - quarter];
  const double shift = is_biased ? value - draws[draws.size() / 2] : 0;
  const auto [low, high] = interval_of(std::move(draws));
  return {std::min(value, low + shift), std::max(value, high + shift)};
}

/// Does the same for a share from 0 to 1. Without any error all draws are perfect too, so the
/// interval is then Wilson's for so many patients.
inline ScoreInterval share_interval(double share, std::vector<double> draws, double patients) {
  if (share > 1 - 1e-12) return {wilson_interval(1, patients).low, std::max(share, 1.0)};
  const auto [low, high] = interval_around(share, std::move(draws));
  return {std::max(low, 0.0), std::min(high, 1.0)};
}

}  // namespace hippocrypt::notes
