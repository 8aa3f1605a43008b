#include "app/training/likely_cause.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "app/planning/noise_advice.hpp"
#include "app/records/runs/learning_curve.hpp"
#include "app/records/runs/run_result.hpp"
#include "base/file.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::app {
namespace {

constexpr double clear_loss_change = 0.03;   // as a share of the training loss
constexpr double high_learning_rate = 5e-3;  // for AdamW: five times the default
constexpr double least_batch_per_noise = 10;
constexpr std::uint64_t least_useful_steps = 20;

struct LossCurves {
  double first = events::unknown, last = events::unknown;  ///< training loss at either end
  bool has_rejected = false;                               ///< a gradient was not finite
  std::vector<Point> heldout;                              ///< by finished rounds
};

LossCurves loss_curves_of(const actors::RunResult& run) {
  LossCurves curves;
  const auto metrics = read_run_metrics(run.run_folder);
  if (!metrics) return curves;
  curves.heldout = curve_points(learning_curve(*metrics, run.record), &RoundLosses::heldout);
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<double>> steps;
  for (const auto& line : metrics->lines) {
    if (const auto* step = std::get_if<events::Step>(&line.event)) {
      if (std::isfinite(step->loss)) steps[{step->round, step->step}].push_back(step->loss);
    } else if (const auto* interval = std::get_if<events::LogInterval>(&line.event)) {
      curves.has_rejected = curves.has_rejected || interval->rejected_units > 0;
    }
  }
  if (steps.size() < 2) return curves;
  const auto mean = [](auto step, std::size_t count) {
    double sum = 0, batches = 0;
    for (; count > 0; --count, ++step) {
      for (const double loss : step->second) sum += loss;
      batches += static_cast<double>(step->second.size());
    }
    return sum / batches;
  };
  // A high learning rate spoils the loss within a few steps, so only the very first ones count.
  curves.first = mean(steps.begin(), std::clamp<std::size_t>(steps.size() / 10, 1, 3));
  curves.last = mean(steps.rbegin(), std::max<std::size_t>(steps.size() / 4, 1));
  return curves;
}

/// Names the best round, and the best checkpoint that is still there.
std::string overfitting_remedy(const LossCurves& curves, const actors::RunResult& run,
                               double loss_before) {
  if (curves.heldout.size() <= 2) {  // The start and the end are always measured.
    return "train for fewer steps, and set simulation.evaluate_every = 1 to see when to stop";
  }
  std::string best = "no evaluated round was better than the start, so train for fewer steps", kept;
  double lowest = loss_before, lowest_kept = loss_before;
  for (const Point& point : curves.heldout) {
    const auto rounds = static_cast<std::uint32_t>(point.x);
    const double loss = point.y;
    if (rounds == 0) continue;
    if (loss < lowest) {
      lowest = loss;
      best = fmt::format(
          "the held-out loss was lowest after round {0} ({1:.4f}), so set "
          "run.rounds = {0}",
          rounds, loss);
    }
    const auto step = std::uint64_t{rounds} * run.record.steps_per_round;
    const auto file = run.run_folder / "checkpoints" / fmt::format("step_{:012}.ckpt", step);
    if (loss < lowest_kept && is_there(file)) {
      lowest_kept = loss;
      kept = fmt::format(", or use --adapter {} ({:.4f})", file.string(), loss);
    }
  }
  return best + kept;
}

const char* shared_noise_remedy(const federation::FederationConfig& config) {
  if (config.shares_noise()) return "";
  const auto advice = noise_advice(config);
  if (!advice || !advice->recommends_sharing) return "";
  return ", or shared noise (privacy.noise = \"shared\") if the hospitals can rely on each other";
}

}  // namespace

std::string likely_cause(const federation::FederationConfig& config, const actors::RunResult& run,
                         double loss_before, double loss_after) {
  if (!may_advise(config)) {
    return "exact scores must not choose the settings of a private model, so look for the cause "
           "in a --practice run on synthetic notes";
  }
  const LossCurves curves = loss_curves_of(run);
  const std::string course = fmt::format("from {:.2f} to {:.2f}", curves.first, curves.last);
  const bool has_fallen =
      curves.last < (1 - clear_loss_change) * std::min(curves.first, loss_after);
  if (has_fallen && loss_after > loss_before) {
    return fmt::format(
        "the training loss fell {}, so the likely cause is overfitting, unless the "
        "held-out notes are of another kind; {}",
        course, overfitting_remedy(curves, run, loss_before));
  }
  const federation::Stage stage = federation::Parts{config}.last_stage();
  const double rate = stage.learning_rate;
  const double noise = run.record.noise_multiplier;
  const bool has_risen = curves.last > (1 + clear_loss_change) * curves.first;
  const bool is_finite = std::isfinite(loss_after) && !curves.has_rejected;
  const bool is_derived =
      std::ranges::count(config.derived, stage.rate_key, &federation::DerivedSetting::key) > 0;
  const bool is_high = stage.passes_model() && !is_derived && rate > high_learning_rate &&
                       config.training.optimizer == federation::OptimizerKind::adamw;
  const bool is_noisy = config.privacy.expected_lot <
                        least_batch_per_noise * config.noise_sharing().share_multiplier(noise);
  const std::uint64_t steps = std::uint64_t{run.record.rounds} * run.record.steps_per_round;
  if (!is_finite || (has_risen && !is_noisy) || (is_high && loss_after > loss_before)) {
    std::string evidence = is_finite ? "" : "some values were NaN or infinite, so ";
    if (has_risen) evidence = "the training loss rose " + course + ", so ";
    return fmt::format(
        "{}the likely cause is too high a learning rate; try {} = {:.2g} instead of {:g}", evidence,
        stage.rate_key, rate / 10, rate);
  }
  if (is_noisy) {
    return fmt::format(
        "the likely cause is too much noise for so few patients (a noise multiplier "
        "of {:.3g} on batches of {:.3g}); use more patients, larger batches or a "
        "larger epsilon{}",
        noise, config.privacy.expected_lot, shared_noise_remedy(config));
  }
  if (steps < least_useful_steps || loss_after <= loss_before) {
    return fmt::format("the likely cause is too few steps ({}); raise run.rounds", steps);
  }
  return fmt::format(
      "the training loss shows no cause; try a lower {}, and set "
      "simulation.evaluate_every = 1 to see when the held-out loss rises",
      stage.rate_key);
}

}  // namespace hippocrypt::app
