#pragma once
// The tight epsilon of planned steps, and of an account that grows. Earlier steps are composed once
// (loss_spectrum.hpp), so the time of a figure does not depend on them. A figure depends only on
// the steps up to it, and not on the questions that were asked before.

#include <cmath>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"
#include "privacy/accounting/loss_spectrum.hpp"
#include "privacy/accounting/rdp_accountant.hpp"

namespace hippocrypt::privacy {

/// Below this delta the figure is refused.
inline constexpr double smallest_pld_delta = 1e-12;

/// It is not thread-safe, but several objects may be used at once.
class RunningLoss {
 public:
  /// Holds a step, and how often it was taken in a row.
  using Stretch = std::pair<SampledStep, std::uint64_t>;

  void add(const SampledGaussian& event);

  /// Returns an upper bound on epsilon if `event` were added `count` more times. After an error,
  /// the caller uses the Renyi figure. Errors: out_of_range (delta is not in [smallest_pld_delta,
  /// 1)), unsupported (sampled steps with a noise multiplier below smallest_loss_sigma, though 0
  /// gives infinity), limit_exceeded (rounding errors would exceed delta).
  Result<double> epsilon_with(const SampledGaussian& event, std::uint64_t count, double delta);
  Result<double> epsilon(double delta) { return epsilon_with({}, 0, delta); }

 private:
  /// Says what decides whether and how a figure is computed.
  struct Kinds {
    double least_sampled_noise = HUGE_VAL;  ///< is infinite if no step samples
    double gaussian_variance = 0;           ///< of the loss of the steps without sampling
    void add(const Stretch& stretch);
  };

  /// Holds the composition of the first `stretches` of the past.
  template <class Composition>
  struct Composed {  // NOLINT(*-member-init): a map sets a new value to zero.
    Composition value;
    std::size_t stretches = 0;
  };

  // A level is a theta of 2^(level / 2). `recent` are the stretches that follow the past.
  Result<double> computed_epsilon(std::span<const Stretch> recent, double delta);
  /// Returns the looser bound that the moment at theta alone gives.
  double epsilon_by_moment(int level, LossDirection direction, std::span<const Stretch> recent,
                           double delta);
  LossSpectrum spectrum(int level, LossDirection direction, std::span<const Stretch> recent);

  std::vector<Stretch> past_;
  std::vector<Stretch> last_;  ///< holds the stretch that may still grow, if there is any
  Kinds past_kinds_;
  std::map<std::pair<int, LossDirection>, Composed<double>> log_moments_;
  std::map<std::pair<int, LossDirection>, Composed<LossSpectrum>> spectra_;
};

/// Returns the epsilon of all `events`, whatever their order. Errors: those of RunningLoss.
Result<double> pld_epsilon(std::span<const SampledGaussian> events, double delta);

}  // namespace hippocrypt::privacy
