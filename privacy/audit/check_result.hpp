#pragma once
// What one check found. An audit can refute a claim, and never confirm one.

#include <span>
#include <string>
#include <vector>

namespace hippocrypt::privacy::audit {

/// Probability of a false alarm of a whole audit, divided among its checks (Bonferroni).
inline constexpr double default_significance = 1e-3;

struct CheckResult {
  std::string name;  ///< stable, lower case, for programs
  /// Of what was seen or something more extreme, were the mechanism as claimed; of a check without
  /// chance 1 (as it must be) or 0.
  double p_value = 1;
  std::string finding;  ///< the figures, one line
  /// The p-value of a perfect attack. The check cannot fail at a significance below it.
  double least_p_value = 0;

  bool passes(double significance) const { return p_value >= significance; }
};

/// The significance of each of `checks` checks.
inline double bonferroni(double significance, std::size_t checks) {
  return checks == 0 ? significance : significance / static_cast<double>(checks);
}

}  // namespace hippocrypt::privacy::audit
