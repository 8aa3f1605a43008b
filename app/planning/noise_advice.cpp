#include "app/planning/noise_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include <cmath>
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/settings/noise_limits.hpp"
#include "app/settings/sections.hpp"
#include "base/text_table.hpp"
#include "federation/adapter/adapter_output.hpp"
#include "federation/common/collusion_fields.hpp"
#include "federation/secagg/common/configured.hpp"
#include "privacy/statement/collusion_wording.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;

/// A score halves at this multiple of the most noise that a good outlook allows.
constexpr double score_halving_noise = 4.5;
/// Sharing must gain this part of the attainable score, which is five points of F1 on PHEE.
constexpr double least_gain_of_sharing = 0.075;

double attained_score_share(const FederationConfig& config, const NoiseOption& option) {
  return 1 / (1 + option.remaining_noise / (score_halving_noise * noise_limits(config).good));
}

/// Returns the run as privacy.noise = "shared" would make it. An error is the obstacle as a clause.
Result<FederationConfig> switched_to_shared_noise(FederationConfig config) {
  if (config.shares_noise()) return config;
  config.privacy.noise = federation::NoiseMode::shared;
  // The derivation keeps what the document gives, and a value other than the default was given.
  const federation::SecAggConfig unset;
  std::vector given{fmt::format("run.steps_per_round={}", config.run.steps_per_round)};
  if (config.secagg.colluders != unset.colluders)
    given.push_back(fmt::format("secagg.colluders={}", config.secagg.colluders));
  if (config.secagg.min_contributors != unset.min_contributors)
    given.push_back(fmt::format("secagg.min_contributors={}", config.secagg.min_contributors));
  HIPPOCRYPT_TRY(const Document document, Document::parse("", "settings", given));
  if (!derive_shared_noise(document, config)) {
    // The place and the remedy are meant for a user who chose shared noise.
    return Error{Errc::invalid_config, shared_noise_obstacle(config)};
  }
  HIPPOCRYPT_TRY_VOID(federation::secagg::params_of(config));
  return config;
}

NoiseOption noise_option(const FederationConfig& config, bool is_chosen) {
  const privacy::Statement stated = planned_statement(config);
  return {.name = config.hospitals.size() == 1 ? "alone" : to_string(config.privacy.noise),
          .is_chosen = is_chosen,
          .outlook = learning_outlook(config),
          .remaining_noise = run_noise(config),
          .epsilon = stated.epsilon.value_or(HUGE_VAL),
          .collusion = stated.collusion};
}

/// A hospital with its own noise has the same epsilon, whoever colludes.
double epsilon_if_all_collude(const NoiseOption& option) {
  return option.collusion ? option.collusion->epsilon : option.epsilon;
}

/// Returns a clause, which is empty if shared noise is worth its assumptions.
std::string objection_to_sharing(const FederationConfig& config, const NoiseOption& own,
                                 const NoiseOption& shared) {
  if (shared.outlook == LearningOutlook::poor)
    return "the run is unlikely to learn even with shared noise";
  if (attained_score_share(config, shared) - attained_score_share(config, own) <
      least_gain_of_sharing)
    return "shared noise gains too little here to be worth relying on other hospitals";
  for (const federation::HospitalConfig& hospital : config.hospitals) {
    const double budget = config.collusion_budget_of(hospital);
    if (epsilon_if_all_collude(shared) > budget)
      return fmt::format("shared noise exceeds {}'s collusion_budget of {:g}", hospital.name,
                         budget);
  }
  return {};
}

std::string option_title(const NoiseOption& option) {
  return fmt::format("{}{}{}", option.name, option.name == "alone" ? ", with noise" : " noise",
                     option.is_chosen ? " (chosen)" : "");
}

const char* option_expectation(const NoiseOption& option) {
  return std::array{"likely to learn", "learns in part", "unlikely to learn"}.at(
      static_cast<std::size_t>(option.outlook));
}

const char* option_reliance(const NoiseOption& option) {
  return option.collusion ? "the others" : "nobody";
}

}  // namespace

std::optional<NoiseAdvice> noise_advice(const FederationConfig& config) {
  if (config.hospitals.size() < 2 || config.evaluation.only ||
      !federation::is_private(config.privacy))
    return std::nullopt;
  FederationConfig unshared = config;
  unshared.privacy.noise = federation::NoiseMode::own;
  const NoiseOption own = noise_option(unshared, !config.shares_noise());
  unshared.hospitals.resize(1);
  NoiseAdvice advice;
  advice.options = {noise_option(unshared, false), own};
  const auto switched = switched_to_shared_noise(config);
  if (!switched) {
    advice.recommendation =
        fmt::format("These settings allow only own noise: {}.", switched.error().detail);
    return advice;
  }
  const NoiseOption shared = noise_option(*switched, config.shares_noise());
  advice.options.push_back(shared);
  if (shared.collusion)
    advice.trust = privacy::shared_noise_sentences(shared.epsilon, *shared.collusion, 2);
  const std::string objection = objection_to_sharing(config, own, shared);
  advice.recommends_sharing = objection.empty();
  advice.recommendation =
      objection.empty()
          ? fmt::format(
                "Shared noise is recommended if the hospitals can rely on each other: it leaves "
                "{:.0f} % of the noise. Each must consent to it, and stay within privacy.patients.",
                100 * shared.remaining_noise / own.remaining_noise)
          : fmt::format("Own noise is recommended: {}.", objection);
  return advice;
}

std::string NoiseAdvice::text() const {
  TextTable table{{{"training"},
                   {"outlook"},
                   {"remaining noise", Align::right},
                   {"this run spends", Align::right},
                   {"relies on"},
                   {privacy::collusion_heading, Align::right}}};
  std::string change;
  for (const NoiseOption& option : options) {
    table.add_row({option_title(option), option_expectation(option),
                   figure_text(option.remaining_noise, 2), epsilon_text(option.epsilon, 2),
                   option_reliance(option), epsilon_text(epsilon_if_all_collude(option), 2)});
    if (option.name == (recommends_sharing ? "shared" : "own") && !option.is_chosen)
      change = fmt::format("To choose it, set privacy.noise = \"{}\".\n", option.name);
  }
  return table.str() +
         "The remaining noise is what averaging leaves in the model; less is better.\n" +
         (trust.empty() ? "" : wrap_text(trust)) + wrap_text(recommendation) + change;
}

std::string NoiseAdvice::prose() const {
  std::string text = recommendation + '\n';
  for (const NoiseOption& option : options) {
    text += fmt::format(
        "- Training {}{}: {}. The remaining noise is {}, and the run spends {}{}. It relies on "
        "{}.\n",
        option.name == "alone" ? "" : "with ", option_title(option), option_expectation(option),
        figure_text(option.remaining_noise, 2), epsilon_text(option.epsilon, 2),
        option.collusion ? fmt::format(" ({} {})", epsilon_text(option.collusion->epsilon, 2),
                                       privacy::collusion_heading)
                         : "",
        option_reliance(option));
  }
  return text + "The remaining noise is what averaging leaves in the model; less is better. " +
         trust;
}

nlohmann::ordered_json NoiseAdvice::json() const {
  auto rows = nlohmann::ordered_json::array();
  for (const NoiseOption& option : options) {
    rows.push_back({{"name", option.name},
                    {"title", option_title(option)},
                    {"is_chosen", option.is_chosen},
                    {"outlook", to_string(option.outlook)},
                    {"expectation", option_expectation(option)},
                    {"remaining_noise", option.remaining_noise},
                    {"relies_on", option_reliance(option)},
                    {"epsilon", option.epsilon}});
    federation::write_collusion(rows.back(), option.collusion);
  }
  return {{"options", std::move(rows)},
          {"recommended", recommends_sharing ? "shared" : "own"},
          {"text", recommendation},
          {"trust", trust}};
}

}  // namespace hippocrypt::app
