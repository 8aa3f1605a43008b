#include "app/planning/model_advice.hpp"

#include <fmt/format.h>

#include <cmath>

#include "app/settings/name_recipe.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/head_outputs.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the percentage of the facts that tags on a note's words cannot give.
double unquoted_percent(const task::TaskConfig& task, double quoted_share) {
  if (task::takes_head(task) && !task::head_layout(task).has_tags()) return 0;
  return std::round(100 * (1 - quoted_share));
}

}  // namespace

Status check_model_for_task(const std::string& model, const task::TaskConfig& task,
                            double quoted_share) {
  HIPPOCRYPT_TRY_VOID(check_model_is_named(model, task, suggested_encoder));
  const double unquoted = unquoted_percent(task, quoted_share);
  const bool needs_writing = unquoted >= 50;
  if (!model::is_encoder(model) || (task::takes_head(task) && !needs_writing)) return {};
  const std::string reason =
      needs_writing
          ? fmt::format(
                "can only mark words in a note, and {} % of the answers are not quoted "
                "from their notes;",
                unquoted)
          : "cannot learn to write text; give it the task extraction or classification, or";
  return Error{Errc::unsupported,
               fmt::format("{} is an encoder, which {} choose a decoder such as {}",
                           model::hub_name_of(model).value_or(model), reason, suggested_decoder)};
}

std::string model_advice(const federation::FederationConfig& config, double quoted_share) {
  if (config.trains_output() && !config.trains_lora() && !config.evaluation.only) {
    return "This run trains an output adapter, so each note passes through the model only once;\n"
           "head.output_tokens = 0 trains LoRA instead.\n";
  }
  if (!task::takes_head(config.task) || config.evaluation.only) return {};
  const double unquoted = unquoted_percent(config.task, quoted_share);
  if (!config.has_head()) {
    if (unquoted >= 10) return {};
    return fmt::format(
        "This model is a decoder, which learns to write its answers. An encoder learned such tasks "
        "about as\nwell or better in a fraction of the time; {} is a small one for English.\n",
        suggested_encoder);
  }
  if (std::string advice = name_advice(config); !advice.empty()) return advice;
  std::string text =
      fmt::format("This model is an encoder, so the run trains a head on its layer {}{}.\n",
                  config.head.layer, config.trains_lora() ? ", and then LoRA" : "");
  if (unquoted > 0) {
    text += fmt::format(
        "{} % of the facts are not quoted from their notes, and only a decoder can learn those.\n",
        unquoted);
  }
  return text;
}

}  // namespace hippocrypt::app
