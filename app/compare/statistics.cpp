#include "app/compare/statistics.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "hippocrypt/check.hpp"
#include "privacy/audit/statistics.hpp"

namespace hippocrypt::app::compare {
namespace {

PairedTest paired_test(const std::vector<double>& first, std::vector<double> other, double tests) {
  HIPPOCRYPT_CHECK(first.size() == other.size());
  for (std::size_t i = 0; i < other.size(); ++i) other[i] -= first[i];
  PairedTest test{estimate(other)};
  const auto count = static_cast<double>(other.size());
  const double error = test.difference.spread / std::sqrt(count);
  const double size = std::abs(test.difference.mean);
  if (error > 1e-9 * size) {
    test.p = 2 * privacy::audit::student_t_cdf(count - 1, -size / error);
    test.detectable = (privacy::audit::student_t_quantile(count - 1, 1 - significance / 2 / tests) +
                       privacy::audit::student_t_quantile(count - 1, 0.9)) *
                      error;
  } else if (size > 0) {
    // Equal differences, as counts of answers can have by chance, leave only their signs to test.
    test.p = std::exp2(1 - count);
  }
  return test;
}

}  // namespace

Estimate estimate(std::span<const double> values) {
  HIPPOCRYPT_CHECK(!values.empty());
  const auto count = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / count;
  if (!std::isfinite(mean) || values.size() == 1) return {mean};
  double squares = 0;
  for (const double value : values) squares += (value - mean) * (value - mean);
  const double spread = std::sqrt(squares / (count - 1));
  const double t = privacy::audit::student_t_quantile(count - 1, 1 - significance / 2);
  return {mean, spread, t * spread / std::sqrt(count)};
}

std::vector<PairedTest> against_first(const std::vector<std::vector<double>>& arms) {
  std::vector<PairedTest> tests;
  for (std::size_t i = 1; i < arms.size(); ++i) {
    tests.push_back(paired_test(arms.front(), arms[i], static_cast<double>(arms.size() - 1)));
  }
  std::vector<std::size_t> order(tests.size());
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(), [&](auto a, auto b) { return tests[a].p < tests[b].p; });
  double least = 0;
  for (std::size_t rank = 0; rank < order.size(); ++rank) {
    double& p = tests[order[rank]].p;
    least = p = std::clamp(p * static_cast<double>(order.size() - rank), least, 1.0);
  }
  return tests;
}

}  // namespace hippocrypt::app::compare
