#include "privacy/accounting/running_loss.hpp"

#include <algorithm>
#include <cmath>
#include <mutex>
#include <tuple>

#include <fmt/core.h>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/infinity.hpp"

namespace hippocrypt::privacy {
namespace {

using Stretch = RunningLoss::Stretch;

constexpr int lowest_level = -28, highest_level = 24;

double theta_of(int level) { return std::exp2(0.5 * level); }

/// Keeps what all accounts of a process share, since the hospitals of a simulation ask the same
/// questions. It takes at most about 70 MB.
struct SharedLosses {
  static constexpr std::size_t most_transforms = 128, most_figures = 16384;
  static constexpr std::size_t most_stretches_of_a_figure = 8;

  std::mutex mutex;
  std::map<std::tuple<SampledStep, LossDirection, int>, LossTransform> transforms;
  std::map<std::pair<double, std::vector<Stretch>>, Result<double>> figures;
};

SharedLosses& shared_losses() {
  static SharedLosses shared;
  return shared;
}

/// Needs the lock of shared_losses(). The result is valid until the next call.
LossTransform& transform_of(const SampledStep& step, LossDirection direction, int level) {
  auto& transforms = shared_losses().transforms;
  const std::tuple key{step, direction, level};
  if (transforms.size() == SharedLosses::most_transforms && !transforms.contains(key))
    transforms.clear();
  return transforms.try_emplace(key, step, direction, theta_of(level)).first->second;
}

/// Appends `count` times the event. Steps that spend nothing are left out.
void append_steps(std::vector<Stretch>& stretches, const SampledGaussian& event,
                  std::uint64_t count) {
  HIPPOCRYPT_CHECK(event.sampling_rate >= 0 && event.sampling_rate <= 1);
  HIPPOCRYPT_CHECK(event.noise_multiplier >= 0);
  if (event.sampling_rate == 0 || event.steps == 0 || count == 0) return;
  if (stretches.empty() || stretches.back().first != event.step())
    stretches.emplace_back(event.step(), 0);
  stretches.back().second += event.steps * count;
}

/// Returns a bound on delta at epsilon 0: the sum of the steps' total variation distances.
double total_variation(std::span<const Stretch> stretches) {
  double sum = 0;
  for (const auto& [step, count] : stretches) {
    const double of_gaussians = std::erf(std::sqrt(gaussian_loss_variance(step) / 8));
    sum += static_cast<double>(count) * step.sampling_rate * of_gaussians;
  }
  return sum * (1 + 1e-9);
}

Status check_pld_delta(double delta) {
  if (delta >= smallest_pld_delta && delta < 1.0) return {};
  return Error{
      Errc::out_of_range,
      fmt::format("the PLD accountant's delta is {:g}; it must be a value from {:g} to below 1",
                  delta, smallest_pld_delta)};
}

Status check_pld_noise(double sigma) {
  if (sigma >= smallest_loss_sigma) return {};
  return Error{Errc::unsupported,
               fmt::format("the PLD accountant needs a noise multiplier of at least {}, but this "
                           "one is {:g}; use the RDP figure",
                           smallest_loss_sigma, sigma)};
}

}  // namespace

void RunningLoss::Kinds::add(const Stretch& stretch) {
  const auto& [step, count] = stretch;
  if (step.sampling_rate == 1) {
    gaussian_variance += static_cast<double>(count) * gaussian_loss_variance(step);
  } else {
    least_sampled_noise = std::min(least_sampled_noise, step.noise_multiplier);
  }
}

void RunningLoss::add(const SampledGaussian& event) {
  append_steps(last_, event, 1);
  if (last_.size() < 2) return;
  past_.push_back(last_.front());
  past_kinds_.add(last_.front());
  last_.erase(last_.begin());
}

double RunningLoss::epsilon_by_moment(int level, LossDirection direction,
                                      std::span<const Stretch> recent, double delta) {
  const auto log_moment_of = [&](const Stretch& stretch) {
    return static_cast<double>(stretch.second) *
           transform_of(stretch.first, direction, level).log_moment();
  };
  Composed<double>& past = log_moments_[{level, direction}];
  while (past.stretches < past_.size()) past.value += log_moment_of(past_[past.stretches++]);
  double log_moment = past.value;
  for (const Stretch& stretch : recent) log_moment += log_moment_of(stretch);
  return epsilon_at_order(log_moment / theta_of(level), theta_of(level) + 1, delta);
}

LossSpectrum RunningLoss::spectrum(int level, LossDirection direction,
                                   std::span<const Stretch> recent) {
  const auto with = [&](const LossSpectrum& before, const Stretch& stretch) {
    return before.with(transform_of(stretch.first, direction, level), stretch.second);
  };
  Composed<LossSpectrum>& past =
      spectra_.try_emplace({level, direction}, LossSpectrum{theta_of(level)}).first->second;
  while (past.stretches < past_.size()) past.value = with(past.value, past_[past.stretches++]);
  LossSpectrum all = with(past.value, recent.front());
  for (const Stretch& stretch : recent.subspan(1)) all = with(all, stretch);
  return all.is_too_wide() ? with(all, {all.narrowing_step(), 1}) : all;
}

Result<double> RunningLoss::computed_epsilon(std::span<const Stretch> recent, double delta) {
  // The step that narrows a spectrum would turn an epsilon of 0 into a tiny one.
  if (const double variation = total_variation(recent);
      variation <= delta && variation + total_variation(past_) <= delta)
    return 0.0;
  const auto bound_at = [&](int level) {
    return epsilon_by_moment(level, LossDirection::remove, recent, delta);
  };
  int best = 0;
  while (best < highest_level && bound_at(best + 1) < bound_at(best)) ++best;
  while (best > lowest_level && bound_at(best - 1) < bound_at(best)) --best;
  const double by_moment = std::max(bound_at(best), 0.0);
  // Rounding errors are smallest at the best order. The terms that the trapezoid rule adds fall
  // quickly only at a lower one.
  const int level = best - 1;
  double epsilon = 0;
  for (const LossDirection direction : {LossDirection::remove, LossDirection::add}) {
    if (epsilon_by_moment(best, direction, recent, delta) <= epsilon) continue;
    const auto least = spectrum(level, direction, recent).epsilon(delta, epsilon, by_moment);
    if (!least) {
      return Error{Errc::limit_exceeded,
                   "the PLD accountant's rounding errors would exceed delta; use the RDP figure"};
    }
    epsilon = *least;
  }
  return epsilon;
}

Result<double> RunningLoss::epsilon_with(const SampledGaussian& event, std::uint64_t count,
                                         double delta) {
  HIPPOCRYPT_TRY_VOID(check_pld_delta(delta));
  std::vector<Stretch> recent = last_;
  append_steps(recent, event, count);
  if (recent.empty()) return 0.0;
  Kinds kinds = past_kinds_;
  for (const Stretch& stretch : recent) kinds.add(stretch);
  if (kinds.least_sampled_noise == 0 || std::isinf(kinds.gaussian_variance)) return infinity;
  if (std::isinf(kinds.least_sampled_noise))
    return gaussian_epsilon(1 / std::sqrt(kinds.gaussian_variance), delta);
  HIPPOCRYPT_TRY_VOID(check_pld_noise(kinds.least_sampled_noise));

  SharedLosses& shared = shared_losses();
  const std::lock_guard lock{shared.mutex};
  if (past_.size() >= SharedLosses::most_stretches_of_a_figure)
    return computed_epsilon(recent, delta);
  std::pair question{delta, past_};
  question.second.append_range(recent);
  if (const auto known = shared.figures.find(question); known != shared.figures.end())
    return known->second;
  if (shared.figures.size() == SharedLosses::most_figures) shared.figures.clear();
  return shared.figures.emplace(question, computed_epsilon(recent, delta)).first->second;
}

Result<double> pld_epsilon(std::span<const SampledGaussian> events, double delta) {
  std::map<SampledStep, std::uint64_t> counts;
  for (const SampledGaussian& event : events) counts[event.step()] += event.steps;
  RunningLoss loss;
  for (const auto& [step, count] : counts)
    loss.add({step.sampling_rate, step.noise_multiplier, count, step.replaces});
  return loss.epsilon(delta);
}

}  // namespace hippocrypt::privacy
