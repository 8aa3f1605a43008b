#include "app/planning/model_advice.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/text_table.hpp"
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

std::string name_advice(const federation::FederationConfig& config) {
  std::vector<std::string> features{"the labels' names"};
  if (config.task.selected_words) features.emplace_back("selected words");
  if (config.task.uses_encoder)
    features.push_back(fmt::format("the mean of the encoder's layer {}", config.head.layer));
  return fmt::format(
      "The run trains a head on {}{}.\n{}", word_list(features, "and"),
      config.trains_lora() ? ", and then LoRA" : "",
      config.task.names->empty()
          ? "Where notes word a label otherwise than its value, --names helps most.\n"
          : "");
}

}  // namespace

Status check_model_for_task(const std::string& model, const task::TaskConfig& task,
                            double quoted_share) {
  if (model == model::no_encoder && task.labels.empty()) {
    return Error{Errc::unsupported,
                 fmt::format("only classification can do without a model; choose one, such as {}",
                             suggested_encoder)};
  }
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
  if (!task::takes_head(config.task) || config.evaluation.only) return {};
  const double unquoted = unquoted_percent(config.task, quoted_share);
  if (!config.has_head()) {
    if (unquoted >= 10) return {};
    return fmt::format(
        "This model is a decoder, which learns to write its answers. An encoder learned such tasks "
        "about as\nwell or better in a fraction of the time; {} is a small one for English.\n",
        suggested_encoder);
  }
  if (config.task.matches_names()) return name_advice(config);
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
