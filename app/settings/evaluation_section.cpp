// [evaluation]: its rules, and what is derived from it.

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "app/settings/sections.hpp"
#include "federation/common/parts/parts.hpp"
#include "privacy/accounting/calibration.hpp"

namespace hippocrypt::app {
namespace {

/// Each evaluation adds to the result that hospitals get in one message.
constexpr std::uint32_t most_evaluations = 100;

Status check_patience(const Document& document, const federation::EvaluationConfig& evaluation) {
  if (evaluation.patience == 0 || evaluation.every > 0) return {};
  return document.problem("evaluation.patience",
                          "needs evaluations during training; set evaluation.every");
}

/// Without noise, the evaluations are the points of the learning curve, and cost nothing.
Status use_exact_losses(const Document& document, federation::FederationConfig& config) {
  const std::uint32_t every = config.evaluation.every;
  HIPPOCRYPT_TRY_VOID(check_patience(document, config.evaluation));
  if (every == 0) return {};
  constexpr const char* key = "simulation.evaluate_every";
  if (document.find(key) != nullptr && config.simulation.evaluate_every != every) {
    return document.problem(key,
                            "without noise, evaluation.every already says when the held-out loss "
                            "is measured; leave one of the two out");
  }
  config.simulation.evaluate_every = every;
  return {};
}

Status check_evaluation(const Document& document, const federation::FederationConfig& config) {
  const federation::EvaluationConfig& evaluation = config.evaluation;
  if (evaluation.split == federation::ScoredSplit::all && !evaluation.only) {
    return document.problem("evaluation.split",
                            "\"all\" would score the adapter on its own training patients; use "
                            "\"heldout\", or set evaluation.only = true");
  }
  if (evaluation.content && !type_of(config.task).has_free_answers) {
    return document.problem("evaluation.content", "needs the task generation; leave it out");
  }
  HIPPOCRYPT_TRY_VOID(check_patience(document, evaluation));
  if (evaluation.count(config.training_rounds()) <= most_evaluations) return {};
  return document.problem(
      "evaluation.every",
      fmt::format("gives more than {} evaluations, which share one epsilon; raise it",
                  most_evaluations));
}

/// Returns the default of evaluation.clip, and its reason.
std::pair<double, const char*> default_evaluation_clip(task::CountKind kind) {
  switch (kind) {
    case task::CountKind::loss:
      return {10, "about the loss of a model that guesses"};
    case task::CountKind::facts:
      return {8, "a patient counts with about so many facts at most"};
    case task::CountKind::confusion:
      return {1, "a patient counts as one note"};
    case task::CountKind::labels:
      return {2, "a note with four labels counts fully"};
    case task::CountKind::codes:
      return {8, "a patient counts with about so many codes at most"};
    case task::CountKind::rouge:
      return {1, "a patient counts as about one answer"};
    case task::CountKind::fields:
      break;
  }
  return {0, "a case counts fully in every field"};
}

void derive_evaluation_clip(federation::FederationConfig& config) {
  const task::CountLayout layout = config.evaluation_layout();
  auto [clip, reason] = default_evaluation_clip(layout.kind);
  if (layout.has_content) clip = std::hypot(clip, clip);
  for (const task::CountLayout& field : layout.fields)
    clip = std::hypot(clip, default_evaluation_clip(field.kind).first);
  config.evaluation.clip = clip = std::ceil(10 * clip) / 10;
  config.derived.push_back({"evaluation.clip", fmt::format("{:g}", clip), reason});
}

}  // namespace

Status derive_scoring(const Document& document, federation::FederationConfig& config) {
  federation::EvaluationConfig& evaluation = config.evaluation;
  if (!evaluation.is_enabled()) {
    if (!is_private(config.privacy) && !evaluation.only) return use_exact_losses(document, config);
    const bool is_off = document.find("evaluation") == nullptr ||
                        document.find("evaluation.epsilon") != nullptr ||
                        ((document.find("evaluation.count") != nullptr ||
                          document.find("evaluation.count_first") != nullptr) &&
                         evaluation.every == 0);
    if (is_off && !evaluation.only) return {};
    return document.problem_at_first(
        {"evaluation.epsilon", "evaluation"},
        "an evaluation spends privacy budget; set evaluation.epsilon above 0, such as 2");
  }
  if (config.training.recipe > 0 && !federation::Parts{config}.readout().answers_untrained &&
      !evaluation.only && document.find("evaluation.before") == nullptr)
    evaluation.before = false;
  HIPPOCRYPT_TRY_VOID(check_evaluation(document, config));
  if (evaluation.clip == 0) derive_evaluation_clip(config);
  const auto sigma = privacy::rounded_noise_multiplier(
      {evaluation.epsilon, config.privacy.delta, 1, evaluation.count(config.training_rounds())});
  if (!sigma) return document.problem(evaluation.epsilon_key(), sigma.error().detail);
  evaluation.noise_multiplier = *sigma;
  if (!evaluation.only) return {};
  // Scoring is local, so nothing is prepared for training and no blind server is needed.
  config.training.hidden_states = federation::StateKeeping::recompute;
  config.dp_forward.reset();
  if (config.encryption.uses_server())
    config.encryption.oracle = federation::OracleKind::plain_int8;
  return {};
}

}  // namespace hippocrypt::app
