#include "app/settings/factor_setting.hpp"

#include "federation/adapter/frozen_factor.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/common/run_settings.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {

bool follows_answer_recipe(const federation::FederationConfig& config) {
  return config.training.recipe > 0 && has_answer_rules(config.task) &&
         federation::is_private(config.privacy) && !model::is_encoder(config.model.path.string());
}

bool has_answer_rules(const task::TaskConfig& task) {
  return type_of(task).recipe.has_answer_rules;
}

bool trains_on_kept_states(const federation::FederationConfig& config) {
  const bool keeps_states = config.adapter.last_blocks() > 0 && !config.dp_forward &&
                            config.training.hidden_states == federation::StateKeeping::keep;
  return (keeps_states || federation::Parts{config}.last_stage().skips_inputs) &&
         follows_answer_recipe(config);
}

bool takes_frozen_factor(const federation::FederationConfig& config) {
  return config.adapter.mode == federation::AdapterMode::ffa && config.adapter.start.empty() &&
         follows_answer_recipe(config);
}

void settle_frozen_factor(const Document& document, federation::FederationConfig& config) {
  federation::AdapterConfig& adapter = config.adapter;
  if (adapter.frozen_factor->empty()) return;
  if (takes_frozen_factor(config)) {
    const auto shape = model::open_config(config.model.path.string());
    const auto rank = shape ? frozen_factor_rank(adapter, *shape) : std::nullopt;
    if (rank && (*rank == adapter.rank || document.find("adapter.rank") == nullptr)) {
      adapter.rank = *rank;
      return;
    }
    config.derived.push_back(
        {federation::frozen_factor_key, "[]", "the file's does not fit the adapter"});
  }
  adapter.frozen_factor = {};
}

}  // namespace hippocrypt::app
