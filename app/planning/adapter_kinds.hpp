#pragma once
// Compares a plain LoRA with an activated one: the software that runs each, and a run's time.

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

struct RunPlan;

/// Counts the tokens that a hospital's patients give to one epoch.
struct EpochTokens {
  double all = 0, of_answers = 0;
};

/// Counts multiplications by frozen weights.
struct RunWork {
  double steps = 0, preparation = 0;
};

/// Returns whether the run could have either kind. A start adapter decides the kind.
bool has_both_kinds(const federation::FederationConfig& config);

/// Returns the override that gives a configuration the other kind, for forecasts only.
std::string other_kind_setting(const federation::FederationConfig& config);

RunWork work_of_run(const federation::FederationConfig& config, const model::ModelConfig& shape,
                    const EpochTokens& tokens);

/// Completes "The adapter is " with the run's kind, and says what the other would change. It is
/// empty if the run is plain and has no choice.
std::string adapter_kind_words(const federation::FederationConfig& config);
/// Returns the whole sentences, and how to get the other kind. It is empty without a choice.
std::string adapter_kind_offer(const federation::FederationConfig& config);

/// These return nothing and null without a choice.
std::string adapter_kinds_text(const RunPlan& plan);
nlohmann::ordered_json adapter_kinds_json(const RunPlan& plan);

}  // namespace hippocrypt::app
