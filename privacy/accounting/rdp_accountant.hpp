#pragma once
// Composition of steps and conversion to (epsilon, delta): the running account of DP-SGD.
//
// The figure that the product shows is computed on shown_orders(), which is the order grid of
// Opacus and nothing else: a figure must be reproducible from (q, sigma, steps, delta) alone, and
// every grid gives a valid upper bound. A finer grid would lower it by less than 0.1 % in ordinary
// regimes.

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/rdp_divergence.hpp"

namespace hippocrypt::privacy {

/// `steps` steps of the Poisson-sampled Gaussian, neighbouring data sets differ by one unit more or
/// less, or by one unit that is replaced.
struct SampledGaussian {
  double sampling_rate;     ///< q in [0, 1]
  double noise_multiplier;  ///< sigma >= 0
  std::uint64_t steps;
  bool replaces = false;

  SampledStep step() const { return {sampling_rate, noise_multiplier, replaces}; }
};

/// The best bound on a grid of orders.
struct EpsilonAtOrder {
  double epsilon;     ///< infinity where sigma = 0 was used
  double order;       ///< the order at which the minimum was found
  bool at_grid_edge;  ///< the minimum is at the first or last order: a wider grid may give less
};

/// The grid of every figure that is shown, charged or refused is that of Opacus: 1.1, 1.2 ... 10.9,
/// then 12 ... 63 (151 orders).
const std::vector<double>& shown_orders();
/// Those, 1.01 ... 1.09, 11, and nine orders from 64 to 1024: the tighter grid.
const std::vector<double>& default_orders();

/// Epsilon at `delta` of all `events` together. Conversion: Balle et al. (arXiv:1905.09982, theorem
/// 21), Canonne, Kamath, Steinke (arXiv:2004.00010, proposition 12); never below 0. No events (or
/// only q = 0) give exactly 0. Needs delta in (0, 1), q in [0, 1], sigma >= 0, orders ascending and
/// > 1.
EpsilonAtOrder rdp_epsilon(std::span<const SampledGaussian> events, double delta,
                           std::span<const double> orders = shown_orders());

/// Returns that conversion at one order. It may be negative.
double epsilon_at_order(double composed_rho, double order, double delta);

/// Returns rdp_epsilon() on default_orders(), with a golden-section search (to 1e-3 in the order)
/// around the best of them: at most a few thousandths lower in ordinary regimes, more where
/// shown_orders() ends.
EpsilonAtOrder rdp_epsilon_refined(std::span<const SampledGaussian> events, double delta);

/// The conversion of Mironov 2017 (arXiv:1702.07476, proposition 3), rho + log(1/delta) /
/// (order - 1), which older papers report; 5 to 25 % above rdp_epsilon().
EpsilonAtOrder rdp_epsilon_classic(std::span<const SampledGaussian> events, double delta,
                                   std::span<const double> orders = shown_orders());

/// Holds two lists of events, of which only one takes place.
using EitherEvents = std::pair<std::vector<SampledGaussian>, std::vector<SampledGaussian>>;
/// Returns an epsilon that holds whichever side of each choice takes place.
double rdp_epsilon_of_either(std::span<const EitherEvents> choices, double delta);

/// More rounds than this are reported as this many.
inline constexpr std::uint64_t max_counted_rounds = 1'000'000;
/// Returns the largest number of rounds up to that which `fits`. Fewer rounds must fit too.
std::uint64_t most_rounds(const std::function<bool(std::uint64_t)>& fits);

/// The running account: keeps the number of steps of every (q, sigma) and the curve rho(order) of
/// each, so that a long run computes every curve once. The result does not depend on how steps were
/// split into events, nor on their order. Not thread-safe.
class RdpAccountant {
 public:
  explicit RdpAccountant(std::span<const double> orders = shown_orders());

  void add(const SampledGaussian& event);
  /// Epsilon of everything added.
  EpsilonAtOrder epsilon(double delta) const;
  /// Epsilon if `event` were added `count` more times.
  EpsilonAtOrder epsilon_with(const SampledGaussian& event, std::uint64_t count, double delta);
  /// How many times `round` can be added before epsilon at `delta` exceeds `budget`; at most
  /// max_counted_rounds, which is also the answer for an infinite budget.
  std::uint64_t rounds_that_fit(const SampledGaussian& round, double delta, double budget);
  std::uint64_t steps() const;

 private:
  struct Mechanism {
    std::uint64_t steps = 0;
    std::vector<double> rho_at_order;
  };
  Mechanism& mechanism(const SampledGaussian& event);
  std::vector<double> composed() const;

  std::vector<double> orders_;
  std::map<SampledStep, Mechanism> mechanisms_;
};

}  // namespace hippocrypt::privacy
