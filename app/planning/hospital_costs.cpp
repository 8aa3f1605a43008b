#include "app/planning/hospital_costs.hpp"

#include <fmt/format.h>

#include "base/folder_entries.hpp"
#include "base/parallel.hpp"
#include "common/quantities.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/client/training/micro_batch_size.hpp"
#include "federation/plan/memory_forecast.hpp"
#include "model/files/open_weights.hpp"
#include "settings/factor_setting.hpp"

namespace hippocrypt::app {
namespace {

/// A hospital that uses a blind server does not load a larger model only for the verdict.
constexpr std::uint64_t most_verdict_model_bytes = 1'000'000'000;
/// A verdict reads so many tokens before training and again after it. Writing the answers takes
/// about as long as reading.
constexpr double verdict_tokens = 8000, verdict_passes = 4;

/// Of the largest pass that any hospital makes. Without a server a pass is as large as its lot.
std::size_t pass_tokens(const federation::FederationConfig& config,
                        const federation::LocalPlan& plan) {
  const auto& encryption = config.encryption;
  const std::size_t room = federation::step_room(config.training, encryption).pass_tokens;
  if (encryption.uses_server()) return room;
  // A lot that is half as large again as the mean one hardly ever comes.
  const double lot =
      1.5 * config.privacy.sampling_rate * static_cast<double>(plan.data.training_tokens()) +
      config.training.max_patient_tokens;
  return std::min(room, static_cast<std::size_t>(lot));
}

std::uint64_t model_disk_bytes(const federation::FederationConfig& config,
                               const model::ModelConfig& shape) {
  const federation::EncryptionConfig& encryption = config.encryption;
  const auto place = model::locate_model(config.model.path.string());
  std::uint64_t bytes = place ? bytes_below(*place) : 0;
  if (model::is_hospital_part(config.model.path))
    return std::max(bytes, federation::client_part_bytes(encryption, shape));
  if (!model::gains_by_packing(shape)) return bytes;
  const auto counts = model::parameter_counts(shape);
  if (bytes < counts.total() / 8)
    bytes = 2 * counts.total();  // The weights are not downloaded yet.
  if (encryption.engine.is_external()) return bytes;
  if (!encryption.uses_server())
    return bytes + (federation::packs_model(encryption) ? model::packed_model_bytes(shape) : 0);
  bytes += counts.total() + counts.client() * sizeof(float);
  const auto verdict = forecast_verdict(config);
  const bool packs =
      verdict ? verdict->obstacle.empty() : !config.task.labels.empty() || config.has_head();
  return bytes + (packs ? model::packed_model_bytes(shape) : 0);
}

}  // namespace

std::string VerdictForecast::text() const {
  if (!obstacle.empty()) return "uses the answers' loss and generates nothing, as that " + obstacle;
  return fmt::format("generates answers locally after the run, with {} of memory for the model{}",
                     bytes_text(static_cast<double>(model_bytes)),
                     seconds ? fmt::format("; about {} for {:.0f} tokens of held-out notes",
                                           duration_text(*seconds), verdict_tokens)
                             : "");
}

std::optional<VerdictForecast> forecast_verdict(const federation::FederationConfig& config,
                                                const federation::Speeds* speeds) {
  if (config.has_head() || !has_answer_rules(config.task) || config.encryption.engine.is_external())
    return std::nullopt;
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return std::nullopt;
  VerdictForecast out{{}, model::parameter_counts(*shape).total()};
  if (model::is_hospital_part(config.model.path)) {
    out.obstacle = "needs the whole model locally";
  } else if (config.encryption.uses_server() && out.model_bytes > most_verdict_model_bytes) {
    out.obstacle =
        fmt::format("needs the whole model in memory ({}); `hippocrypt eval {}` scores the answers",
                    bytes_text(static_cast<double>(out.model_bytes)), config.task.type);
  } else if (speeds != nullptr) {
    const double weight = speeds->packed_weight > 0 ? speeds->packed_weight : speeds->home_weight;
    out.seconds = verdict_passes * verdict_tokens *
                  (weight * static_cast<double>(out.model_bytes) +
                   speeds->block_rest / 3 * static_cast<double>((*shape)->blocks));
  }
  return out;
}

DiskForecast forecast_disk(const federation::FederationConfig& config,
                           const model::ModelConfig& shape, std::uint64_t tokens,
                           std::uint64_t values) {
  constexpr std::uint64_t adapter_copies = 12;
  DiskForecast out{.model = model_disk_bytes(config, shape),
                   .run = adapter_copies * values * sizeof(float)};
  if (skipped_blocks(config, shape) > 0)
    out.states =
        tokens * shape->hidden * sizeof(float) * (passes_by_layer(config.encryption) ? 2 : 1);
  return out;
}

std::string DiskForecast::text(bool has_head) const {
  const auto size = [](std::uint64_t bytes) { return bytes_text(static_cast<double>(bytes)); };
  return fmt::format("{} for one hospital ({} for the model, {} for hints, {} for {})",
                     size(total()), size(model), size(hints), size(states),
                     has_head ? "features" : "hidden states");
}

std::size_t largest_micro_batch(const federation::FederationConfig& config,
                                const model::ModelConfig& shape,
                                const federation::LocalPlan& plan) {
  const std::size_t bound = pass_tokens(config, plan);
  if (skipped_blocks(config, shape) == 0 || steps_ask_server(config, shape) ||
      config.privacy.constant_time)
    return bound;
  // Local steps on kept hidden states take one fixed draw of each patient, without padding.
  std::size_t most = micro_batch_tokens(config, shape, machine_threads());
  for (const federation::DataUnit& unit : plan.data.train)
    most = std::max(most, unit.token_count());
  return std::min(most, bound);
}

nlohmann::ordered_json to_json(const DiskForecast& disk) {
  return {{"bytes", disk.total()},
          {"model", disk.model},
          {"hints", disk.hints},
          {"states", disk.states},
          {"run", disk.run}};
}

nlohmann::ordered_json to_json(const VerdictForecast& verdict) {
  return {{"generates", verdict.obstacle.empty()},
          {"model_bytes", verdict.model_bytes},
          {"seconds", verdict.seconds ? nlohmann::ordered_json(*verdict.seconds) : nullptr}};
}

}  // namespace hippocrypt::app
