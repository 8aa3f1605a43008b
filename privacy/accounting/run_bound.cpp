#include "privacy/accounting/run_bound.hpp"

#include <algorithm>
#include <cmath>

#include "hippocrypt/check.hpp"
#include "privacy/accounting/calibration.hpp"
#include "privacy/accounting/running_loss.hpp"

namespace hippocrypt::privacy {
namespace {

using Charges = std::vector<SampledGaussian>;

/// Each open choice doubles the work of the tight bound, so more get the Renyi bound.
constexpr std::size_t most_open_choices = 4;
/// Bounds the work that a bound from a file or a message can cause.
constexpr std::size_t most_stretches = 32;

/// Uses the accountant that has derived the noise, so that a run's bound never exceeds its target.
double epsilon_of_charges(const Charges& charges, double delta) {
  const double by_rdp = rdp_epsilon(charges, delta).epsilon;
  const Result<double> by_pld = pld_epsilon(charges, delta);
  return by_pld ? std::min(by_rdp, *by_pld) : by_rdp;
}

Charges training_charges(const RunBound& run, bool is_capped) {
  const double least = is_capped ? capped_noise(run) : 0;
  Charges charges;
  for (const auto& [noise, steps] : run.training)
    charges.push_back({run.sampling_rate, std::max(noise, least), steps, is_capped});
  return charges;
}

Charges evaluation_charges(const RunBound& run) {
  if (run.evaluations == 0) return {};
  return {{1, run.evaluation_noise, run.evaluations}};
}

/// With the same noise, replacing a unit costs more than removing it. With more, either may.
bool raises_noise(const RunBound& run) { return run.has_cap && run.capped_epsilon > 0; }

double single_run_epsilon(const RunBound& run, double delta) {
  double largest = epsilon_of_charges(evaluation_charges(run), delta);
  const auto consider = [&](bool is_capped) {
    largest = std::max(largest, epsilon_of_charges(training_charges(run, is_capped), delta));
  };
  consider(false);
  if (raises_noise(run) && delta == run.delta) return std::max(largest, run.capped_epsilon);
  if (run.has_cap) consider(true);
  return largest;
}

Charges joined_charges(Charges first, const Charges& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

double costliest_choice(const Charges& certain, std::span<const EitherEvents> open, double delta) {
  if (open.empty()) return epsilon_of_charges(certain, delta);
  return std::max(
      costliest_choice(joined_charges(certain, open[0].first), open.subspan(1), delta),
      costliest_choice(joined_charges(certain, open[0].second), open.subspan(1), delta));
}

}  // namespace

bool RunBound::is_valid() const {
  const auto is_charge = [](const std::pair<double, std::uint64_t>& charge) {
    return charge.first >= 0 && charge.first <= 1e9 && charge.second <= std::uint64_t{1} << 41;
  };
  return sampling_rate > 0 && sampling_rate <= 1 && delta > 0 && delta < 1 && overflow_delta >= 0 &&
         overflow_delta <= 1 && capped_epsilon >= 0 && std::isfinite(capped_epsilon) &&
         training.size() <= most_stretches && std::ranges::all_of(training, is_charge) &&
         is_charge({evaluation_noise, evaluations}) &&
         (!sharing.is_shared() || (sharing.colluders < sharing.contributors && !has_cap));
}

RunBound with_divided_noise(RunBound run, std::uint32_t parts) {
  const auto divisor = static_cast<double>(std::min(parts, run.sharing.honest()));
  for (auto& stretch : run.training) stretch.first /= std::sqrt(divisor);
  run.sharing = {};
  return run;
}

double capped_noise(const RunBound& run) {
  if (!raises_noise(run)) return 0;
  NoiseTarget target{run.capped_epsilon, run.delta, run.sampling_rate, 0, true};
  for (const auto& stretch : run.training) target.steps += stretch.second;
  if (const auto sigma = rounded_noise_multiplier(target)) return *sigma;
  if (run.training.empty()) return 0;
  // The search has failed. With twice the noise, a replacement costs no more than a removal.
  return 2 * std::ranges::max(run.training).first;
}

double bound_epsilon(std::span<const RunBound> runs, double delta) {
  HIPPOCRYPT_CHECK(std::ranges::all_of(runs, &RunBound::is_valid));
  if (runs.size() == 1) return single_run_epsilon(runs.front(), delta);
  Charges certain;
  std::vector<EitherEvents> open;
  for (const RunBound& run : runs) {
    certain = joined_charges(std::move(certain), evaluation_charges(run));
    if (raises_noise(run)) {
      open.emplace_back(training_charges(run, false), training_charges(run, true));
    } else {
      certain = joined_charges(std::move(certain), training_charges(run, run.has_cap));
    }
  }
  if (open.size() <= most_open_choices) return costliest_choice(certain, open, delta);
  open.emplace_back(std::move(certain), Charges{});
  return rdp_epsilon_of_either(open, delta);
}

std::optional<Collusion> bound_collusion(const RunBound& run) {
  if (!run.sharing.is_shared()) return std::nullopt;
  const RunBound alone = with_divided_noise(run, run.sharing.honest());
  return Collusion{bound_epsilon({&alone, 1}, run.delta), run.sharing.colluders};
}

}  // namespace hippocrypt::privacy
