#pragma once
// One step of DP-SGD between data sets in which one unit is replaced by another.
//
// In clip norms, the step is dominated by the pair
//     P = (1 - q) N(0, sigma^2) + q N(+1, sigma^2),   Q = (1 - q) N(0, sigma^2) + q N(-1, sigma^2).
// Proof: a replacement is a removal followed by an addition, with the data set that has neither
// unit in the middle. The removal is dominated by (P, N(0)) and the addition by (N(0), Q), so the
// trade-off function of the replacement is at least the chain of theirs. The best tests of all
// three pairs are thresholds on the same value z, so that chain is the trade-off function of (P,
// Q). Two opposite gradients attain it, and it is the same in both directions.

#include "privacy/accounting/rdp_divergence.hpp"

namespace hippocrypt::privacy {

/// Returns the Renyi divergence of that pair at `order` > 1, by the trapezoid rule. Below sigma =
/// 0.1 it returns the upper bound that convexity gives. Needs q in (0, 1] and sigma > 0.
double rho_of_replacement(const SampledStep& step, double order);

}  // namespace hippocrypt::privacy
