#include "app/planning/adapter_kinds.hpp"

#include <fmt/ranges.h>

#include "app/common/json_output.hpp"
#include "app/common/quantities.hpp"
#include "app/common/text_wrap.hpp"
#include "app/planning/run_plan.hpp"
#include "app/settings/load_config.hpp"
#include "model/files/open_weights.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::app {
namespace {

constexpr const char* plain_software = "Hippocrypt, PEFT, llama.cpp and Ollama";
constexpr const char* activated_software = "Hippocrypt, PEFT and llama-server";

/// Has no more digits than an estimate without a timed step deserves.
std::string rough_duration(double seconds) {
  const double minutes = seconds / 60, hours = minutes / 60;
  if (minutes < 1.5) return "a minute or less";
  if (hours < 1.5) return fmt::format("roughly {:.0f} minutes", minutes);
  return hours < 48 ? fmt::format("roughly {:.0f} hours", hours)
                    : fmt::format("roughly {:.0f} days", hours / 24);
}

struct PlannedKind {
  bool is_chosen = false;
  std::uint64_t steps = 0;
  std::optional<double> seconds;
};

PlannedKind planned_kind(const RunPlan& plan, const federation::FederationConfig& other,
                         bool is_activated) {
  const bool is_chosen = plan.config.adapter.is_activated() == is_activated;
  const auto& config = is_chosen ? plan.config : other;
  return {is_chosen, config.lora_steps(), is_chosen ? plan.run_seconds() : plan.seconds_of(config)};
}

/// Returns whether the run could have either kind. A start adapter decides the kind.
bool has_both_kinds(const federation::FederationConfig& config) {
  return !config.uses_features() && type_of(config.task).has_answers && !config.dp_forward &&
         config.training.loss == federation::LossTokens::completion &&
         config.adapter.start.empty() && !config.evaluation.only &&
         !config.encryption.engine.is_external();
}

}  // namespace

std::optional<federation::FederationConfig> other_adapter_kind(
    const federation::FederationConfig& own, Document settings,
    const std::function<Result<federation::FederationConfig>(const Document&)>& read) {
  const std::vector<int> tokens(own.adapter.is_activated() ? 0
                                                           : federation::usual_invocation_tokens);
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

std::string kind_times_sentence(federation::FederationConfig own,
                                federation::FederationConfig other, std::size_t hospital,
                                federation::RunNotes* notes) {
  const auto text = model::open_model_text(own.model.path.string());
  const auto shape = model::open_config(own.model.path.string());
  if (!text || !shape) return {};
  const auto found = survey(own, *shape, nullptr, nullptr, SurveyFor::table);
  if (!found) return {};
  if (own.encryption.is_undecided())
    own.encryption.server_blocks = chosen_blocks(own, *shape, *found);
  other.encryption.server_blocks = own.encryption.server_blocks;
  const auto plan =
      federation::make_local_plan(own, hospital, federation::text_codec(*text), *shape, notes);
  if (!plan) return {};
  federation::NoteTokens tokens;
  tokens.add(own, plan->data);
  const auto duration = [&](bool is_activated) {
    const auto& config = own.adapter.is_activated() == is_activated ? own : other;
    const federation::TimeModel time{config, *shape, found->circumstances.speeds};
    const std::uint64_t steps = config.lora_steps();
    return fmt::format("{} for {} step{}", rough_duration(time.of_run(tokens).total(steps)), steps,
                       steps == 1 ? "" : "s");
  };
  return fmt::format(
      "On this machine, one hospital's training takes {} with a plain LoRA and {} with an "
      "activated one{}; `hippocrypt plan` forecasts more closely.",
      duration(false), duration(true),
      own.encryption.uses_server() ? ", if the server is as fast and the network costs no time"
                                   : "");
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
  if (!plan.other_kind) return {};
  const auto line = [&plan, &other = *plan.other_kind](bool is_activated, const char* name,
                                                       const char* software) {
    const auto [is_chosen, steps, seconds] = planned_kind(plan, other, is_activated);
    return fmt::format("{}{} takes {} step{}{} and runs in {}\n", name,
                       is_chosen ? " (chosen)" : "", steps, steps == 1 ? "" : "s",
                       seconds ? " in about " + duration_text(*seconds) : "", software);
  };
  return "adapter:  " + line(false, "a plain LoRA", plain_software) + "          " +
         line(true, "an activated LoRA", activated_software);
}

nlohmann::ordered_json adapter_kinds_json(const RunPlan& plan) {
  if (!plan.other_kind) return nullptr;
  const auto kind = [&plan, &other = *plan.other_kind](bool is_activated, const char* software) {
    const auto [is_chosen, steps, seconds] = planned_kind(plan, other, is_activated);
    return nlohmann::ordered_json{{"is_chosen", is_chosen},
                                  {"steps", steps},
                                  {"run_seconds", or_null(seconds)},
                                  {"software", software}};
  };
  return {{"plain", kind(false, plain_software)}, {"activated", kind(true, activated_software)}};
}

}  // namespace hippocrypt::app
