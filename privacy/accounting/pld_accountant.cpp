#include "privacy/accounting/pld_accountant.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>

#include <fmt/core.h>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/analytic_gaussian.hpp"
#include "privacy/accounting/infinity.hpp"
#include "privacy/accounting/loss_composition.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr double cells_per_deviation = 30.0;
// What the grid may add to epsilon, by the estimate of grid_cost().
constexpr double tolerated_excess = 1e-5;
// Above it another accountant is better.
constexpr double largest_excess = 1e-2;
// Most cells of one step, 16 MB in both directions.
constexpr double largest_step_cells = 1048576.0;
constexpr std::size_t cache_cells = std::size_t{1} << 22;  // of two doubles
constexpr std::size_t most_figures = 4096;

using Step = PldWorkspace::Step;

/// Roughly what a spacing adds to epsilon: connecting dots adds up to h^2/6 (or, where a step's
/// deviation s is below h, about 0.4 s h) to the variance of every step and half of that to its
/// mean; epsilon lies about 6 deviations from the middle.
double grid_cost(std::span<const Step> steps, double spacing) {
  double variance = 0.0;
  double added = 0.0;
  for (const Step& step : steps) {
    const auto count = static_cast<double>(step.steps);
    variance += count * step.deviation * step.deviation;
    added += count * std::min(spacing * spacing / 6.0, 0.4 * step.deviation * spacing);
  }
  return 0.5 * added * (1.0 + 6.0 / std::sqrt(variance));
}

/// A power of two, at least 30 cells for every standard deviation of each step that matters, finer
/// where many steps would add up their errors.
double choose_spacing(std::span<const Step> steps) {
  double variance = 0.0;
  for (const Step& step : steps) {
    variance += static_cast<double>(step.steps) * step.deviation * step.deviation;
  }
  double finest = infinity;
  for (const Step& step : steps) {
    const double part = static_cast<double>(step.steps) * step.deviation * step.deviation;
    if (part >= 1e-3 * variance) finest = std::min(finest, step.deviation);
  }
  double spacing = std::exp2(std::floor(std::log2(finest / cells_per_deviation)));
  while (grid_cost(steps, spacing) > tolerated_excess) spacing *= 0.5;
  return spacing;
}

/// With as little noise as one share has, a sampled record loses about 1 / (2 sigma^2) and any
/// other nearly a constant, whose tiny deviation would ask for millions of cells. Returns the
/// spacing h at which the h^2/8 that each step may add are a small part of the mean loss; 0 for
/// other accounts.
double spacing_for_large_losses(std::span<const Step> steps) {
  constexpr double little_noise = 0.35, tolerated_part = 2e-5;
  double mean = 0.0, count = 0.0;
  for (const Step& step : steps) {
    const double sigma = step.mechanism.noise_multiplier;
    const auto times = static_cast<double>(step.steps);
    count += times;
    if (sigma < little_noise) mean += times * step.mechanism.sampling_rate / (2.0 * sigma * sigma);
  }
  if (mean < 1.0) return 0.0;
  return std::exp2(std::floor(0.5 * std::log2(8.0 * tolerated_part * mean / count)));
}

/// So far that all that is cut off is a small part of delta; in steps of 1/2, so that a growing
/// account finds its losses again.
double choose_reach(std::span<const Step> steps, double delta) {
  double count = 0.0;
  for (const Step& step : steps) count += static_cast<double>(step.steps);
  const double probability = 1e-9 * delta / count;  // Phi(-x) <= e^(-x^2 / 2) / 2
  return std::min(12.0, 0.5 * std::ceil(2.0 * std::sqrt(-2.0 * std::log(2.0 * probability))));
}

/// Plain Gaussians are one: 1 / sigma^2 adds up.
double combined_sigma(const PldMechanisms& mechanisms) {
  double precision = 0.0;
  for (const auto& [key, steps] : mechanisms) {
    const double sigma = key.replaces ? key.noise_multiplier / 2.0 : key.noise_multiplier;
    if (key.sampling_rate == 1.0) precision += static_cast<double>(steps) / (sigma * sigma);
  }
  return 1.0 / std::sqrt(precision);
}

/// At most max_pld_mechanisms, by bins of equal width in log sigma for every q. Errors:
/// limit_exceeded (too many different q).
Result<PldMechanisms> merge_neighbours(const PldMechanisms& mechanisms) {
  if (mechanisms.size() <= max_pld_mechanisms) return mechanisms;
  // The smallest and the largest sigma of every relation and q.
  std::map<std::pair<bool, double>, std::pair<double, double>> range;
  for (const auto& [key, steps] : mechanisms) {
    auto& [low, high] = range
                            .try_emplace({key.replaces, key.sampling_rate}, key.noise_multiplier,
                                         key.noise_multiplier)
                            .first->second;
    low = std::min(low, key.noise_multiplier);
    high = std::max(high, key.noise_multiplier);
  }
  if (range.size() > max_pld_mechanisms) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the account has {} different sampling rates, but the limit of the "
                             "PLD accountant is {}; use the RDP figure",
                             range.size(), max_pld_mechanisms)};
  }
  const double bins = std::floor(static_cast<double>(max_pld_mechanisms / range.size()));
  PldMechanisms merged;
  double first_of_bin = 0.0;
  double bin_before = -1.0;
  for (const auto& [key, steps] : mechanisms) {  // ascending in q, then in sigma
    const auto& [low, high] = range.at({key.replaces, key.sampling_rate});
    const double width = std::log(high / low);
    const bool is_first = key.noise_multiplier == low;
    const double bin =
        is_first || !(width > 0.0)
            ? 0.0
            : std::min(bins - 1.0, std::floor(bins * std::log(key.noise_multiplier / low) / width));
    if (is_first || bin != bin_before) first_of_bin = key.noise_multiplier;
    bin_before = bin;
    merged[{key.sampling_rate, first_of_bin, key.replaces}] += steps;
  }
  return merged;
}

Error too_fine(double cells) {
  return {Errc::limit_exceeded, fmt::format("one step's loss would need {:g} cells, but the limit "
                                            "of the PLD accountant is {:g}; use the RDP figure",
                                            cells, largest_step_cells)};
}

}  // namespace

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

Result<std::shared_ptr<const LossPmfs>> PldWorkspace::losses(const SampledStep& mechanism,
                                                             const LossGrid& grid) {
  const auto found = std::find_if(losses_.begin(), losses_.end(), [&](const CachedLoss& cached) {
    return cached.mechanism == mechanism && cached.grid.spacing == grid.spacing &&
           cached.grid.reach == grid.reach;
  });
  if (found != losses_.end()) {
    losses_.splice(losses_.begin(), losses_, found);
    return losses_.front().losses;
  }
  const double cells = loss_cells(mechanism, grid);
  if (!(cells <= largest_step_cells)) return too_fine(cells);
  losses_.push_front(
      {mechanism, grid, std::make_shared<const LossPmfs>(discretise_loss(mechanism, grid))});
  std::size_t kept = 0;
  for (auto it = losses_.begin(); it != losses_.end();) {
    kept += it->losses->remove.mass.size();
    it = kept > cache_cells && it != losses_.begin() ? losses_.erase(it) : std::next(it);
  }
  return losses_.front().losses;
}

Result<double> PldWorkspace::epsilon_on(std::span<const Step> steps, const LossGrid& grid,
                                        double delta) {
  std::vector<std::shared_ptr<const LossPmfs>> held;
  std::vector<LossTerm> removing;
  std::vector<LossTerm> adding;
  for (const Step& step : steps) {
    HIPPOCRYPT_TRY(auto pmfs, losses(step.mechanism, grid));
    removing.push_back({&pmfs->remove, step.steps});
    adding.push_back({&pmfs->add, step.steps});
    held.push_back(std::move(pmfs));
  }
  HIPPOCRYPT_TRY(const ComposedLoss removed, ComposedLoss::compose(removing, delta, fft_));
  HIPPOCRYPT_TRY(const ComposedLoss added, ComposedLoss::compose(adding, delta, fft_));
  return std::max(removed.epsilon(delta), added.epsilon(delta));
}

Result<double> PldWorkspace::epsilon(const PldMechanisms& mechanisms, double delta) {
  HIPPOCRYPT_TRY_VOID(check_pld_delta(delta));
  if (mechanisms.empty()) return 0.0;
  const std::pair question{delta, mechanisms};
  if (const auto known = figures_.find(question); known != figures_.end()) return known->second;
  Result<double> figure = computed_epsilon(mechanisms, delta);
  if (figures_.size() == most_figures) figures_.clear();
  figures_.emplace(question, figure);
  return figure;
}

Result<double> PldWorkspace::computed_epsilon(const PldMechanisms& mechanisms, double delta) {
  std::vector<Step> steps;
  HIPPOCRYPT_TRY(const PldMechanisms composed, merge_neighbours(mechanisms));
  for (const auto& [key, count] : composed) {
    if (key.noise_multiplier == 0.0) return infinity;
    if (key.sampling_rate < 1.0) steps.push_back({key, count, 0.0});
  }
  const double plain = combined_sigma(mechanisms);
  if (steps.empty()) return gaussian_epsilon(plain, delta);
  if (std::isfinite(plain)) steps.push_back({{1.0, plain}, 1, 0.0});
  for (Step& step : steps) {
    const SampledStep& one = step.mechanism;
    HIPPOCRYPT_TRY_VOID(check_pld_noise(one.noise_multiplier));
    // With very little noise it rounds to 0, and a grid of spacing 0 could never be coarsened.
    step.deviation = std::max(loss_deviation(one), 1e-30);
  }
  // Too long for memory: a coarser grid is as valid, only looser.
  LossGrid grid{std::max(choose_spacing(steps), spacing_for_large_losses(steps)),
                choose_reach(steps, delta)};
  for (;; grid.spacing *= 2.0) {
    Result<double> epsilon = epsilon_on(steps, grid, delta);
    const bool is_too_long = !epsilon.has_value() && epsilon.error().code == Errc::limit_exceeded;
    if (!is_too_long || grid_cost(steps, 2.0 * grid.spacing) > largest_excess) return epsilon;
  }
}

void PldAccountant::add(const SampledGaussian& event) {
  HIPPOCRYPT_CHECK(event.sampling_rate >= 0.0 && event.sampling_rate <= 1.0);
  HIPPOCRYPT_CHECK(event.noise_multiplier >= 0.0);
  mechanisms_ = with(event, 1);
}

PldMechanisms PldAccountant::with(const SampledGaussian& event, std::uint64_t count) const {
  PldMechanisms mechanisms = mechanisms_;
  const bool is_spent = event.sampling_rate > 0.0 && event.steps > 0 && count > 0;
  if (is_spent) mechanisms[event.step()] += event.steps * count;
  return mechanisms;
}

Result<double> PldAccountant::epsilon(double delta) {
  return workspace_.epsilon(mechanisms_, delta);
}

Result<double> PldAccountant::epsilon_with(const SampledGaussian& event, std::uint64_t count,
                                           double delta) {
  return workspace_.epsilon(with(event, count), delta);
}

Result<double> pld_epsilon(std::span<const SampledGaussian> events, double delta) {
  PldAccountant accountant;
  for (const SampledGaussian& event : events) accountant.add(event);
  return accountant.epsilon(delta);
}

}  // namespace hippocrypt::privacy
