// [head], and what a run with a head cannot be combined with.

#include <fmt/format.h>

#include "app/settings/head_recipe.hpp"
#include "app/settings/name_recipe.hpp"
#include "app/settings/output_recipe.hpp"
#include "app/settings/sections.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::app {

Result<federation::HeadConfig> read_head(const Document& document,
                                         const federation::FederationConfig& config) {
  federation::HeadConfig head;
  if (document.find("head") == nullptr) return head;
  HIPPOCRYPT_TRY_VOID(read_section(document, "head", settings_of(head)));
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return document.problem("model.path", shape.error().detail);
  if (!(*shape)->is_encoder() && head.layer == 0 && head.tokens == 0) return head;
  if ((*shape)->is_encoder() && head.output_tokens > 0)
    return document.problem("head.output_tokens", "needs a decoder as model.path; leave it out");
  if (!(*shape)->is_encoder() || !task::takes_head(config.task)) {
    return document.problem_at_first(
        {"head.layer", "head.tokens", "head.rounds", "head.learning_rate", "head"},
        "a head needs an encoder as model.path, and extraction or classification as task.type; "
        "change these, or leave [head] out");
  }
  const std::uint32_t deepest = deepest_layer_for(config.task, *shape);
  if (head.layer <= deepest) return head;
  return document.problem("head.layer",
                          fmt::format("must be at most {} for this model and task", deepest));
}

Status check_head(const Document& document, const federation::FederationConfig& config) {
  HIPPOCRYPT_TRY_VOID(check_name_features(document, config));
  if (!config.has_head()) HIPPOCRYPT_TRY_VOID(check_output_adapter(document, config));
  if (!config.uses_features()) return {};
  if (config.head.rounds > config.run.rounds) {
    return document.problem(
        "head.rounds", fmt::format("is more than run.rounds ({}), which includes them; lower it",
                                   config.run.rounds));
  }
  if (!config.has_head()) return {};
  if (config.adapter.last_blocks() > config.head.layer) {
    return document.problem(
        "adapter.blocks",
        fmt::format("only the {} layers up to head.layer are computed; lower the number",
                    config.head.layer));
  }
  // The head's gradients are scaled to the clipping norm, and must stay within the integer grid.
  if (config.head.rounds > 0 && config.privacy.clip > 1000)
    return document.problem("privacy.clip", "must be at most 1000 in a run with a head");
  const federation::StrategyKind strategy = config.aggregation.strategy;
  if (strategy == federation::StrategyKind::fedprox && !config.trains_lora()) {
    return document.problem("aggregation.strategy",
                            "only affects LoRA, and this run trains only a head; use fedavg");
  }
  for (const auto& [key, is_used] :
       {std::pair{"privacy.dp_forward", config.dp_forward.has_value()},
        {"training.backprop", config.training.backprop != federation::Backprop::exact},
        {"training.hidden_states", config.training.hidden_states == federation::StateKeeping::keep},
        {"training.max_hospital_tokens", config.training.max_hospital_tokens > 0},
        {"encryption.local_layers", config.encryption.local_layers > 0},
        {"encryption.two_trips", config.encryption.two_trips}}) {
    if (!is_used) continue;
    return document.problem(
        key, "cannot be used with an encoder; leave it out, or set model.path to a decoder");
  }
  return {};
}

}  // namespace hippocrypt::app
