#pragma once
// How near two series of numbers are to each other.

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <span>

namespace hippocrypt::test_support {

/// Σ over pairs of values.
struct Agreement {
  double ab = 0, aa = 0, bb = 0, squared_difference = 0, largest_difference = 0;
  void add(std::span<const float> a, std::span<const float> b) {
    ASSERT_EQ(a.size(), b.size());
    for (std::size_t i = 0; i < a.size(); ++i) {
      const double x = static_cast<double>(a[i]), y = static_cast<double>(b[i]);
      ab += x * y;
      aa += x * x;
      bb += y * y;
      squared_difference += (x - y) * (x - y);
      largest_difference = std::max(largest_difference, std::abs(x - y));
    }
  }
  double cosine() const { return ab / std::sqrt(aa * bb); }
  /// The norm of the difference over that of the second series.
  double relative_error() const { return std::sqrt(squared_difference / bb); }
};

inline Agreement agreement_of(std::span<const float> a, std::span<const float> b) {
  Agreement sums;
  sums.add(a, b);
  return sums;
}

}  // namespace hippocrypt::test_support
