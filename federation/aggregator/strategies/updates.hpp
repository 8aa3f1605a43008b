#pragma once
// What strategies share.

#include <cstddef>
#include <span>
#include <vector>

#include "federation/aggregator/strategies/strategy.hpp"

namespace hippocrypt::federation {

/// Returns whether no value is NaN or infinite.
bool is_finite(std::span<const float> values);

/// The weighted mean of the updates (d = `size`), summed in the order given, in double. Errors:
/// mismatch (an update of another length), not_finite.
Result<std::vector<double>> mean_update(std::size_t size, const Contributions& contributions);

/// The same of updates that were checked already.
std::vector<double> weighted_mean(const Contributions& contributions);

/// For the robust rules: they need every hospital's own update, and count every hospital once,
/// because a weight would give a hostile hospital a lever. Errors: unsupported (only a sum is
/// there), those of mean_update.
Status check_each_update(std::size_t size, const Contributions& contributions);

/// global + update, in double.
std::vector<float> moved(std::span<const float> global, std::span<const double> update);

/// Squared L2 distance of two lists of floats or doubles, in double.
template <class A, class B>
double squared_distance(const A& a, const B& b) {
  double sum = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    const double difference = static_cast<double>(a[i]) - static_cast<double>(b[i]);
    sum += difference * difference;
  }
  return sum;
}

}  // namespace hippocrypt::federation
