#include "app/planning/learning_advice.hpp"

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "app/config/recipe.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

/// The most remaining noise with which each outlook was measured.
struct NoiseLimits {
  double good, partial;
  const char* basis;
};
NoiseLimits noise_limits(const FederationConfig& config) {
  if (config.has_head()) return {1, 6.5, "four English corpora"};
  return {1.5, 9, "one extraction corpus"};
}

/// Fewer steps do not learn a task, however little noise they have.
constexpr std::uint64_t least_steps_to_learn = 12;

std::string expectation(LearningOutlook outlook) {
  return std::array{
      "This run is likely to learn its task, though less well than a run without noise.",
      "This run is likely to learn its task only in part; rare kinds or labels are lost first.",
      "This run is unlikely to learn its task, because the noise that hides each patient also "
      "hides most of what they have in common."}
      .at(static_cast<std::size_t>(outlook));
}

/// The noise falls almost in proportion to the patients at a hospital, but only with the root of
/// the number of hospitals.
std::string remedies(const FederationConfig& config, double noise) {
  const double factor = noise / noise_limits(config).good;
  const auto hospitals = static_cast<double>(config.hospitals.size());
  std::string text = fmt::format(
      "\n- More patients at each hospital help most. Of this size, it takes about {:.0f} "
      "hospitals.",
      std::ceil(hospitals * factor * factor));
  if (!config.has_head() && config.training.effort != federation::Effort::thorough) {
    text += "\n- More training.effort lowers the noise, and takes longer.";
  }
  if (config.adapter.start.empty()) {
    text += "\n- A start from public notes (`train --public`, adapter.start) costs no epsilon.";
  }
  return text;
}

}  // namespace

const char* to_string(LearningOutlook outlook) {
  return std::array{"good", "partial", "poor"}.at(static_cast<std::size_t>(outlook));
}

double run_noise(const FederationConfig& config) {
  const double steps = static_cast<double>(config.run.rounds) * config.run.steps_per_round;
  return 1000 * step_noise(config, config.hospitals.size()) / std::sqrt(steps);
}

std::optional<LearningAdvice> learning_advice(const FederationConfig& config) {
  if (config.evaluation.only || config.training.recipe == 0 ||
      !federation::is_private(config.privacy))
    return std::nullopt;
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  if (steps < least_steps_to_learn) {
    return LearningAdvice{
        LearningOutlook::poor,
        fmt::format("This run is unlikely to learn its task in only {} step{}; leave run.rounds "
                    "out, so that training.effort decides.",
                    steps, steps == 1 ? "" : "s")};
  }
  const double noise = run_noise(config);
  const NoiseLimits limits = noise_limits(config);
  LearningOutlook outlook = LearningOutlook::good;
  if (noise > limits.good) outlook = LearningOutlook::partial;
  if (noise > limits.partial) outlook = LearningOutlook::poor;
  std::string text = expectation(outlook);
  if (outlook != LearningOutlook::poor) {
    text += fmt::format(
        "\nThat assumes a pretrained model, and nearly as many patients as privacy.patients says."
        "\nIt is based on {}; other tasks can need more patients or effort.",
        limits.basis);
  }
  if (outlook != LearningOutlook::good) text += remedies(config, noise);
  return LearningAdvice{outlook, std::move(text)};
}

}  // namespace hippocrypt::app
