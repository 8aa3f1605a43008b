#include "app/planning/adapter_kinds.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/run_plan.hpp"
#include "common/json_output.hpp"
#include "common/quantities.hpp"
#include "common/text_wrap.hpp"
#include "federation/client/backend/hidden_states.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* plain_software = "Hippocrypt, PEFT, llama.cpp and Ollama";
constexpr const char* activated_software = "Hippocrypt, PEFT and llama-server";

/// The other kind's time is scaled from the steps that were measured.
std::optional<double> seconds_of_kind(const RunPlan& plan, bool is_activated) {
  if (!plan.calibration) return std::nullopt;
  if (is_activated == plan.config.adapter.is_activated()) return plan.run_seconds();
  const RunWork &own = plan.run_work, &other = *plan.other_kind_work;
  const double steps = plan.config.run.rounds * plan.round_seconds(), rate = steps / own.steps;
  const double beside = plan.seconds_beside_rounds() + rate * (other.preparation - own.preparation);
  return std::max(beside, plan.calibration->set_up_seconds) + rate * other.steps;
}

}  // namespace

bool has_both_kinds(const federation::FederationConfig& config) {
  return !config.has_head() && type_of(config.task).has_answers && !config.dp_forward &&
         config.training.loss == federation::LossTokens::completion &&
         config.adapter.start.empty() && !config.evaluation.only &&
         !config.encryption.engine.is_external();
}

std::string other_kind_setting(const federation::FederationConfig& config) {
  return fmt::format("adapter.invocation_tokens=[{}]",
                     config.adapter.is_activated() ? "" : "0,0,0,0");
}

RunWork work_of_run(const federation::FederationConfig& config, const model::ModelConfig& shape,
                    const EpochTokens& tokens) {
  const auto counts = model::parameter_counts(shape);
  const auto layers = [&](std::size_t count) {
    return static_cast<double>(counts.frozen * count) / static_cast<double>(shape->blocks);
  };
  const std::size_t first = config.adapter.first_block(shape->blocks);
  const std::size_t skipped = skipped_blocks(config, shape);
  const double a_token = 2 * layers(shape->blocks - first) + layers(first - skipped);
  const auto steps = static_cast<double>(config.lora_steps());
  const double rate = config.privacy.sampling_rate;
  const bool is_activated = config.adapter.is_activated();
  RunWork work{.preparation = tokens.all * layers(is_activated ? shape->blocks : skipped)};
  if (steps_ask_server(config, shape)) {
    work.steps = steps * static_cast<double>(step_tokens(config)) * a_token;
    return work;
  }
  const double head = 2 * static_cast<double>(shape->vocab * shape->hidden) * tokens.of_answers;
  work.steps = steps * rate * ((is_activated ? tokens.of_answers : tokens.all) * a_token + head);
  return work;
}

std::string adapter_kind_words(const federation::FederationConfig& config) {
  if (config.adapter.is_activated()) {
    return fmt::format(
        "an activated LoRA, which acts only on the answer and runs in {}. A plain LoRA has "
        "slower steps, but can also be merged and run in Ollama.",
        activated_software);
  }
  if (!has_both_kinds(config)) return {};
  return fmt::format(
      "a plain LoRA, which can be merged and runs in {}. An activated LoRA has faster steps, "
      "but runs only in {}.",
      plain_software, activated_software);
}

std::string adapter_kind_offer(const federation::FederationConfig& config) {
  if (!has_both_kinds(config)) return {};
  return wrap_text(fmt::format(
      "The adapter is {} {} --activated for that kind; `hippocrypt plan` forecasts the time of "
      "both.",
      adapter_kind_words(config), config.adapter.is_activated() ? "Leave out" : "Give"));
}

std::string adapter_kinds_text(const RunPlan& plan) {
  if (!plan.other_kind_work) return {};
  const auto line = [&plan](bool is_activated, const char* name, const char* software) {
    const bool is_chosen = is_activated == plan.config.adapter.is_activated();
    const auto seconds = seconds_of_kind(plan, is_activated);
    return fmt::format("{}{}{} runs in {}\n", name, is_chosen ? " (chosen)" : "",
                       seconds ? " takes about " + duration_text(*seconds) + " and" : "", software);
  };
  return "adapter:  " + line(false, "a plain LoRA", plain_software) + "          " +
         line(true, "an activated LoRA", activated_software);
}

nlohmann::ordered_json adapter_kinds_json(const RunPlan& plan) {
  if (!plan.other_kind_work) return nullptr;
  const auto kind = [&plan](bool is_activated, const char* software) {
    return nlohmann::ordered_json{{"is_chosen", is_activated == plan.config.adapter.is_activated()},
                                  {"run_seconds", or_null(seconds_of_kind(plan, is_activated))},
                                  {"software", software}};
  };
  return {{"plain", kind(false, plain_software)}, {"activated", kind(true, activated_software)}};
}

}  // namespace hippocrypt::app
