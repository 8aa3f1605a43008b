#include "app/planning/learning_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "app/settings/noise_limits.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/secagg/common/params.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

std::string expectation(LearningOutlook outlook) {
  return std::array{
      "This run is likely to learn its task, though less well than a run without noise.",
      "This run is likely to learn its task only in part; what is rare in the notes is lost first.",
      "This run is unlikely to learn its task, because the noise that hides each patient also "
      "hides most of what they have in common."}
      .at(static_cast<std::size_t>(outlook));
}

constexpr const char* nothing_after_start =
    "This run is unlikely to learn more than its start already knows, so its privacy budget would "
    "buy nothing. The noise that hides each patient also hides most of what they have in common.";

/// The limits for written answers were measured by ROUGE, which their form alone can earn.
std::string expectation_of_answers(LearningOutlook outlook) {
  return fmt::format(
      "This run is likely to learn the form of its answers{}. Whether they will say what is in the "
      "note cannot be forecast: where one answer is frequent, a small model may give it to nearly "
      "everybody. Try that first with `hippocrypt rehearse`, which spends no budget.",
      outlook == LearningOutlook::good ? "" : " if they are short or much alike");
}

/// The noise falls almost in proportion to the patients at a hospital, but only with the root of
/// the number of hospitals, unless they share it.
std::string remedies(const FederationConfig& config) {
  const double factor = run_noise(config) / noise_limits(config).good;
  const double hospitals = std::ceil(static_cast<double>(config.hospitals.size()) * factor *
                                     (config.shares_noise() ? 1 : factor));
  std::string text = "\n- More patients at each hospital help most.";
  if (!config.shares_noise() || hospitals <= federation::secagg::max_hospitals) {
    text += fmt::format(" With {1} noise, about {0:.0f} hospitals of this size are enough.",
                        hospitals, to_string(config.privacy.noise));
  }
  if (!federation::Parts{config}.stored_rows() &&
      config.training.effort != federation::Effort::thorough) {
    text += "\n- More training.effort lowers the noise, and takes longer.";
  }
  text += noise_limits(config).remedy;
  if (!config.adapter.builds_on_start()) {
    text += "\n- A start from public notes (`train --public`, adapter.start) costs no epsilon.";
  }
  return text;
}

/// A smaller gain is within the noise of a hospital's own evaluation.
constexpr double least_gain_of_joining = 2;

std::string home_advice(const FederationConfig& config) {
  const char* benefit =
      config.hospitals.size() > 1
          ? "This run's model also learns from other hospitals, and may be shared."
          : "What this run adds is a model that may be shared with others.";
  const std::string text =
      "\nA model that stays in the hospital needs no noise (`train --internal`). ";
  const MeasuredTask task = noise_limits(config).task;
  if (task.words == nullptr) {
    return fmt::format(
        "{}With hundreds of patients, that usually beats a model with noise on the hospital's own "
        "notes. {}",
        text, benefit);
  }
  const double patients = std::max(20.0, static_cast<double>(config.privacy.patients));
  const double home = task.best_at_home - task.deficit / std::pow(patients, task.power);
  const double study =
      task.best / (1 + std::pow(run_noise(config) / task.halving_noise, task.noise_power));
  return text + fmt::format(
                    "With {} and {} patients, that gives about {:.0f} % {}, and this much noise "
                    "about {:.0f} %. {}",
                    task.model, patients, home, task.words, study,
                    study - home < least_gain_of_joining
                        ? benefit
                        : "A hospital whose notes are unlike the others' gains less.");
}

std::string advice_summary(const FederationConfig& config, LearningOutlook outlook,
                           bool counts_notes) {
  const std::uint64_t steps = std::uint64_t{config.run.rounds} * config.run.steps_per_round;
  if (steps < least_steps_to_learn) {
    return fmt::format(
        "This run is unlikely to learn its task in only {} step{}; leave run.rounds "
        "out, so that training.effort decides.",
        steps, steps == 1 ? "" : "s");
  }
  const bool is_of_form = type_of(config.task).has_free_answers && outlook != LearningOutlook::poor;
  std::string text = is_of_form ? expectation_of_answers(outlook) : expectation(outlook);
  if (outlook == LearningOutlook::poor && config.adapter.builds_on_start())
    text = nothing_after_start;
  if (counts_notes) {
    text += fmt::format(
        " This forecast counts the {} patients that a hospital's notes give to training, who are "
        "far fewer than declared, so keep it in the hospital.",
        config.privacy.patients);
  }
  if (outlook != LearningOutlook::poor) {
    text += fmt::format(
        "\nThat assumes {}{}."
        "\nThis forecast is based on {}; other tasks can need more patients or effort.",
        noise_limits(config).assumption,
        counts_notes ? "these patients" : "nearly as many patients as declared (privacy.patients)",
        noise_limits(config).basis);
  }
  text += home_advice(config);
  if (outlook != LearningOutlook::good) text += remedies(config);
  return text;
}

}  // namespace

std::optional<LearningAdvice> learning_advice(const FederationConfig& config,
                                              std::optional<std::uint32_t> found_patients) {
  if (config.evaluation.only || config.training.recipe == 0 ||
      !federation::is_private(config.privacy))
    return std::nullopt;
  // The sampling rate and the noise stay, so that fewer patients give smaller batches.
  FederationConfig judged = config;
  if (found_patients) judged.privacy.patients = *found_patients;
  LearningAdvice advice;
  advice.outlook = learning_outlook(judged);
  advice.text = advice.summary = advice_summary(judged, advice.outlook, found_patients.has_value());
  advice.noise = noise_advice(judged);
  if (advice.noise) advice.text += "\n\n" + advice.noise->text();
  return advice;
}

}  // namespace hippocrypt::app
