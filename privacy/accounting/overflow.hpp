#pragma once
// Lots of bounded size. The server must not learn how many patients a lot holds, so every step
// sends the same number of tokens; a lot above this capacity loses units at random. That is no
// longer the Poisson sampled Gaussian, and this file bounds what the difference costs.
//
// Derivation. Let D' have one unit u more than D, of at most max_unit_tokens, and draw the other
// units alike for both. Call a lot full if the other units in it take more than capacity -
// max_unit_tokens; p bounds the probability. Where none of the T lots is full nothing is dropped,
// with u or without: for each such choice of the other units the two runs are those of the Poisson
// sampled Gaussian, whose (epsilon, delta) holds for any fixed other units. So for every event S,
// and in both directions,
//     P[M(D) in S] <= P[M(D) in S, no lot full] + T p <= e^eps P[M(D') in S] + delta + T p.
// p may be computed from either data set: more units only make it larger. It does not matter which
// units are dropped.

#include <cstdint>
#include <span>

#include "hippocrypt/result.hpp"

namespace hippocrypt::privacy {

/// What fits in a lot.
struct LotLimits {
  std::uint64_t capacity_tokens;  ///< tokens that one step always sends
  std::uint64_t max_unit_tokens;  ///< no unit, present or future, is longer: longer ones are cut
};

/// An upper bound on the probability that a lot overflows.
struct OverflowBound {
  double probability;
  bool exact;  ///< by convolution (rounded up); otherwise the Chernoff bound, which is larger
};

/// More work than this many additions, and the Chernoff bound is used instead of the convolution.
inline constexpr std::uint64_t max_convolution_work = std::uint64_t{1} << 28;

/// Bounds P[sum_i unit_tokens[i] * Bernoulli(q) > capacity - max_unit], for this data set and all
/// of its neighbours. The figure depends on private lengths: it is only held against
/// charged_overflow(). Errors:
/// out_of_range (q outside [0, 1], a unit longer than max_unit_tokens).
Result<OverflowBound> overflow_probability(std::span<const std::uint32_t> unit_tokens,
                                           double sampling_rate, const LotLimits& limits);

/// The Chernoff bound min_t exp(-t (limit + 1)) prod_i (1 - q + q exp(t length_i)), for sums above
/// `limit`; any t gives a valid bound, so the search for the best one need not be exact.
double chernoff_overflow(std::span<const std::uint32_t> unit_tokens, double sampling_rate,
                         std::uint64_t limit);

/// steps * probability, at most 1: what is added to delta.
double overflow_delta(double probability, std::uint64_t steps);

/// The most that lots which overflow may add to delta in the planned steps of a run, as a share of
/// it: the figures that are shown at delta would mean little otherwise.
inline constexpr double max_overflow_share = 0.005;

/// What a run of `steps` is charged with for each step, whatever its patients' notes: the largest
/// probability that it may have. So no figure of an account depends on private lengths.
double charged_overflow(double delta, std::uint64_t steps);

/// The number of units that a lot out of `units` exceeds with at most this probability (above 0):
/// by the Chernoff bound, so at least the smallest such number.
std::uint64_t largest_lot(std::uint64_t units, double sampling_rate, double probability);

}  // namespace hippocrypt::privacy
