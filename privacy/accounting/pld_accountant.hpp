#pragma once
// The tight bound on planned steps, from which noise is derived: privacy loss distributions on a
// grid. Every figure is an upper bound, rounding included; how it comes about is in loss_pmf.hpp
// and loss_composition.hpp. Accounts use running_loss.hpp.

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <span>
#include <utility>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/loss_pmf.hpp"
#include "privacy/accounting/rdp_accountant.hpp"
#include "privacy/accounting/real_fft.hpp"

namespace hippocrypt::privacy {

/// Below this delta the figure is refused.
inline constexpr double smallest_pld_delta = 1e-12;
/// Most different (q, sigma) that are composed. Where a noise schedule makes more, neighbouring
/// noise multipliers of one q are taken for the smallest of them: less noise is an upper bound.
inline constexpr std::size_t max_pld_mechanisms = 32;

/// Errors: out_of_range (delta is not in [smallest_pld_delta, 1)).
Status check_pld_delta(double delta);
/// Errors: unsupported (sigma is below smallest_loss_sigma).
Status check_pld_noise(double sigma);

/// (q, sigma) and how many steps of it.
using PldMechanisms = std::map<SampledStep, std::uint64_t>;

/// Computes figures, and keeps between questions at most about 64 MB of losses of single steps,
/// twiddle factors and a few thousand figures.
class PldWorkspace {
 public:
  /// Errors: those of PldAccountant::epsilon.
  Result<double> epsilon(const PldMechanisms& mechanisms, double delta);

  /// Steps of one (q, sigma).
  struct Step {
    SampledStep mechanism;
    std::uint64_t steps;
    double deviation;  ///< of one step's loss
  };

 private:
  struct CachedLoss {
    SampledStep mechanism;
    LossGrid grid;
    std::shared_ptr<const LossPmfs> losses;
  };

  Result<double> computed_epsilon(const PldMechanisms& mechanisms, double delta);
  Result<double> epsilon_on(std::span<const Step> steps, const LossGrid& grid, double delta);
  /// The step's loss in both directions. Errors: limit_exceeded (more than 2^20 cells).
  Result<std::shared_ptr<const LossPmfs>> losses(const SampledStep& mechanism,
                                                 const LossGrid& grid);

  std::list<CachedLoss> losses_;  // the one used last in front
  std::map<std::pair<double, PldMechanisms>, Result<double>> figures_;
  RealFft fft_;
};

/// The account of steps by their loss distributions. Both directions (a record removed, a record
/// added) are composed on their own and the larger epsilon is taken at the end. Steps without
/// sampling (q = 1) are Gaussians, of which any number is one Gaussian. Not thread-safe.
class PldAccountant {
 public:
  void add(const SampledGaussian& event);

  /// Epsilon of everything added. Errors, after which the caller uses the Renyi figure:
  /// out_of_range (delta is not in [smallest_pld_delta, 1)), unsupported (sampled steps with a
  /// noise multiplier below smallest_loss_sigma, though 0 gives infinity), limit_exceeded (too many
  /// cells, steps or mechanisms).
  Result<double> epsilon(double delta);
  /// Epsilon if `event` were added `count` more times.
  Result<double> epsilon_with(const SampledGaussian& event, std::uint64_t count, double delta);

 private:
  /// What the account would hold with `event` `count` more times.
  PldMechanisms with(const SampledGaussian& event, std::uint64_t count) const;

  PldMechanisms mechanisms_;
  PldWorkspace workspace_;
};

/// Epsilon at `delta` of all `events`; errors as PldAccountant::epsilon.
Result<double> pld_epsilon(std::span<const SampledGaussian> events, double delta);

}  // namespace hippocrypt::privacy
