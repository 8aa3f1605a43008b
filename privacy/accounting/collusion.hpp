#pragma once
// The second figure of an account or a model with shared noise. It is absent without such noise.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>

namespace hippocrypt::privacy {

struct Collusion {
  double epsilon = 0;  ///< It holds even if all other hospitals collude with the aggregator.
  /// The first epsilon holds if at most so many do. Of several runs, the least number counts.
  std::uint32_t colluders = 0;
  double budget = std::numeric_limits<double>::infinity();  ///< It limits `epsilon`.

  bool operator==(const Collusion&) const = default;
};

/// Returns the figure that holds for two cohorts. That of a cohort without shared noise is its
/// first epsilon, of which `largest_first` is a bound.
inline std::optional<Collusion> worse_collusion(std::optional<Collusion> one,
                                                const std::optional<Collusion>& other,
                                                double largest_first) {
  if (!one) one = other;
  if (!one) return one;
  const Collusion second = other.value_or(*one);
  one->epsilon = std::max({one->epsilon, second.epsilon, largest_first});
  one->colluders = std::min(one->colluders, second.colluders);
  return one;
}

}  // namespace hippocrypt::privacy
