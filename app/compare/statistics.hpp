#pragma once
// Student's t statistics over seeds. Every sample has at least two values.

#include <span>
#include <vector>

namespace hippocrypt::app::compare {

inline constexpr double significance = 0.05;

struct Estimate {
  double mean = 0;
  double spread = 0;  ///< the standard deviation of one value
  double margin = 0;  ///< the 95 % interval of the mean reaches so far to each side
};
/// A single value has no spread and no margin.
Estimate estimate(std::span<const double> values);

struct PairedTest {
  Estimate difference;
  double p = 1;           ///< two-sided
  double detectable = 0;  ///< about the difference that the test finds nine times in ten

  bool differs() const { return p < significance; }
};

/// Tests each arm after the first against the first, seed by seed. The p values are corrected for
/// their number (Holm 1979), so that equal arms show any difference once in twenty times at most.
std::vector<PairedTest> against_first(const std::vector<std::vector<double>>& arms);

}  // namespace hippocrypt::app::compare
