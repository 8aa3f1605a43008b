#include "app/planning/adapter_kinds.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/planning/run_plan.hpp"
#include "app/settings/load_config.hpp"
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
  const double rate = plan.config.run.rounds * plan.round_seconds() / own.steps.both();
  const double beside =
      plan.seconds_beside_rounds() + rate * (other.preparation.both() - own.preparation.both());
  return std::max(beside, plan.calibration->set_up_seconds) + rate * other.steps.both();
}

std::uint64_t steps_of_kind(const RunPlan& plan, bool is_activated) {
  const bool is_chosen = is_activated == plan.config.adapter.is_activated();
  return (is_chosen ? plan.run_work : *plan.other_kind_work).step_count;
}

}  // namespace

bool has_both_kinds(const federation::FederationConfig& config) {
  return !config.uses_features() && type_of(config.task).has_answers && !config.dp_forward &&
         config.training.loss == federation::LossTokens::completion &&
         config.adapter.start.empty() && !config.evaluation.only &&
         !config.encryption.engine.is_external();
}

std::optional<federation::FederationConfig> other_adapter_kind(
    const federation::FederationConfig& own, Document settings,
    const std::function<Result<federation::FederationConfig>(const Document&)>& read) {
  const std::vector<int> tokens(own.adapter.is_activated() ? 0 : usual_invocation_tokens);
  if (!has_both_kinds(own) || !settings.apply(fmt::format("adapter.invocation_tokens={}", tokens)))
    return {};
  auto config = read(settings);
  if (!config) return {};
  return std::move(config).value();
}

std::optional<federation::FederationConfig> other_adapter_kind(
    const federation::FederationConfig& own, const std::filesystem::path& file,
    std::span<const std::string> overrides) {
  if (!has_both_kinds(own)) return {};
  auto settings = Document::load(file, overrides);
  if (!settings) return {};
  return other_adapter_kind(own, std::move(settings).value(), [](const Document& changed) {
    return read_config(changed, {.all_notes = true, .strategy = true});
  });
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

std::string adapter_kind_offer(const federation::FederationConfig& config,
                               const std::string& times) {
  if (!has_both_kinds(config)) return {};
  return wrap_text(
      fmt::format("The adapter is {} {} --activated for that kind. {}", adapter_kind_words(config),
                  config.adapter.is_activated() ? "Leave out" : "Give",
                  times.empty() ? "`hippocrypt plan` forecasts the time of both." : times));
}

std::string adapter_kinds_text(const RunPlan& plan) {
  if (!plan.other_kind_work) return {};
  const auto line = [&plan](bool is_activated, const char* name, const char* software) {
    const bool is_chosen = is_activated == plan.config.adapter.is_activated();
    const auto seconds = seconds_of_kind(plan, is_activated);
    const std::uint64_t steps = steps_of_kind(plan, is_activated);
    return fmt::format("{}{} takes {} step{}{} and runs in {}\n", name,
                       is_chosen ? " (chosen)" : "", steps, steps == 1 ? "" : "s",
                       seconds ? " in about " + duration_text(*seconds) : "", software);
  };
  return "adapter:  " + line(false, "a plain LoRA", plain_software) + "          " +
         line(true, "an activated LoRA", activated_software);
}

nlohmann::ordered_json adapter_kinds_json(const RunPlan& plan) {
  if (!plan.other_kind_work) return nullptr;
  const auto kind = [&plan](bool is_activated, const char* software) {
    return nlohmann::ordered_json{{"is_chosen", is_activated == plan.config.adapter.is_activated()},
                                  {"steps", steps_of_kind(plan, is_activated)},
                                  {"run_seconds", or_null(seconds_of_kind(plan, is_activated))},
                                  {"software", software}};
  };
  return {{"plain", kind(false, plain_software)}, {"activated", kind(true, activated_software)}};
}

}  // namespace hippocrypt::app
