#include "app/planning/head_plan.hpp"

#include <fmt/format.h>

#include "app/common/quantities.hpp"
#include "base/text_table.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "task/config/head_traits.hpp"

namespace hippocrypt::app {
namespace {

/// Where no LoRA step was timed, one is assumed to cost so many forward passes.
constexpr double forward_passes_of_step = 3;

bool computes_features(const federation::FederationConfig& config) {
  return config.trains_output() || head_traits(config.task).encoder_share > 0;
}

double lora_step_tokens(const RunPlan& plan, const federation::FederationConfig& config) {
  if (plan.config.encryption.uses_server()) return static_cast<double>(step_tokens(config));
  return plan.work.tokens * config.privacy.sampling_rate / plan.config.privacy.sampling_rate;
}

}  // namespace

PhaseSeconds phase_seconds(const RunPlan& plan, const federation::FederationConfig& config) {
  const Calibration& timed = plan.calibration.value();
  const federation::FederationConfig& own = plan.config;
  const double depth = own.has_head() ? static_cast<double>(config.head.layer) / own.head.layer : 1;
  const double forward = plan.seconds_for_all(timed.token_seconds, timed.token_processor_seconds);
  const double head = plan.seconds_for_all(timed.head_seconds, timed.head_processor_seconds) *
                      config.privacy.sampling_rate / own.privacy.sampling_rate;
  const double trained =
      own.trains_lora() ? plan.seconds_for_all(timed.step_seconds, timed.step_processor_seconds) /
                              lora_step_tokens(plan, own)
                        : forward_passes_of_step * forward;
  return {
      depth * forward * plan.features.tokens, head * static_cast<double>(config.head_steps()),
      depth * trained * lora_step_tokens(plan, config) * static_cast<double>(config.lora_steps())};
}

void count_features(const federation::FederationConfig& config,
                    const federation::HospitalData& data, std::size_t hospitals,
                    FeatureWork& work) {
  if (config.head.rounds == 0 || !computes_features(config)) return;
  double tokens = 0, rows = 0;
  const auto add = [&](const std::vector<task::TokenSequence>& windows, double share) {
    for (const task::TokenSequence& window : windows) {
      tokens += share * static_cast<double>(window.size());
      rows += share * static_cast<double>(window.rows.size());
    }
  };
  const double needed = needed_feature_share(config);
  for (const federation::DataUnit& unit : data.train) add(unit.sequences, needed);
  add(data.heldout, 1);
  work.tokens += tokens / static_cast<double>(hospitals);
  work.most_rows = std::max(work.most_rows, static_cast<std::uint64_t>(rows));
}

std::string head_plan_text(const RunPlan& plan) {
  const federation::FederationConfig& config = plan.config;
  if (!config.uses_features()) return {};
  const auto size = [](std::uint64_t bytes) { return bytes_text(static_cast<double>(bytes)); };
  const PhaseSeconds seconds = plan.calibration ? phase_seconds(plan, config) : PhaseSeconds{};
  TextTable table{{{"phase"},
                   {"work of a hospital"},
                   {"its traffic with the server", Align::right},
                   {"time", Align::right}}};
  const auto add = [&](const std::string& phase, const std::string& work, std::uint64_t bytes,
                       double time) {
    table.add_row({phase, work, bytes > 0 ? size(bytes) : "none",
                   plan.calibration ? duration_text(time) : "-"});
  };
  const bool has_features = computes_features(config);
  if (has_features)
    add(config.has_head() ? fmt::format("features of layer {}", config.head.layer)
                          : "hidden states",
        fmt::format("{:.0f} tokens, once", plan.features.tokens), plan.server.preparation.both(),
        seconds.features);
  add(config.has_head() ? "head" : "output adapter", fmt::format("{} steps", config.head_steps()),
      0, seconds.head);
  if (config.trains_lora())
    add("LoRA", fmt::format("{} steps", config.lora_steps()),
        plan.server.step.both() * config.lora_steps(), seconds.lora);
  if (!has_features) return table.str() + '\n';
  return table.str() + fmt::format(
                           "a hospital keeps up to {} of features on disk until the run ends, and "
                           "{} of them in memory\n\n",
                           size(plan.features.disk_bytes), size(plan.memory.features));
}

nlohmann::ordered_json head_plan_json(const RunPlan& plan) {
  const federation::FederationConfig& config = plan.config;
  if (!config.uses_features()) return nullptr;
  nlohmann::ordered_json seconds;
  if (plan.calibration) {
    const PhaseSeconds phases = phase_seconds(plan, config);
    seconds = {{"features", phases.features}, {"head", phases.head}, {"lora", phases.lora}};
  }
  return {{"layer", config.head.layer},
          {"steps", config.head_steps()},
          {"lora_steps", config.lora_steps()},
          {"feature_tokens", plan.features.tokens},
          {"disk_bytes", plan.features.disk_bytes},
          {"memory_bytes", plan.memory.features},
          {"seconds", std::move(seconds)}};
}

}  // namespace hippocrypt::app
