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

}  // namespace hippocrypt::notes
