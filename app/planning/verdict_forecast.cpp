#include "app/planning/verdict_forecast.hpp"

#include <fmt/format.h>
#include "app/common/quantities.hpp"
#include "app/settings/factor_setting.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"
#include "model/transformer/kv_cache.hpp"

namespace hippocrypt::app {
namespace {

/// A hospital that uses a blind server does not load a larger model only for the verdict.
constexpr std::uint64_t most_verdict_model_bytes = 1'000'000'000;
/// A verdict reads its sample before training and again after it. Writing the answers takes about
/// as long as reading.
constexpr double verdict_passes = 4;

/// Returns the model, if the verdict would generate text with the built-in engine.
std::optional<model::ModelConfig> generating_model(const federation::FederationConfig& config) {
  if (!federation::Parts{config}.readout().generates || !has_answer_rules(config.task) ||
      config.encryption.engine.is_external())
    return std::nullopt;
  auto shape = model::open_config(config.model.path.string());
  if (!shape) return std::nullopt;
  return std::move(*shape);
}

/// Takes the bytes of the generating model, or 0.
std::string obstacle_for(const federation::FederationConfig& config, std::uint64_t bytes) {
  if (model::is_hospital_part(config.model.path)) {
    return fmt::format(
        "needs the whole model locally; `hippocrypt eval {}` scores the answers through the blind "
        "server, which then sees their lengths",
        config.task.type);
  }
  if (!config.encryption.uses_server() || bytes <= most_verdict_model_bytes) return {};
  return fmt::format(
      "needs the whole model in memory ({}); `hippocrypt eval {}` scores the answers",
      bytes_text(bytes), config.task.type);
}

}  // namespace

std::string verdict_obstacle(const federation::FederationConfig& config) {
  const auto shape = generating_model(config);
  return obstacle_for(config, shape ? model::parameter_counts(*shape).total() : 0);
}

std::string VerdictForecast::text() const {
  if (!obstacle.empty()) return "uses the answers' loss and generates nothing, as that " + obstacle;
  return fmt::format(
      "generates answers locally after the run, with {} of memory for the model; {} tokens of "
      "held-out notes take a KV cache of about {}{}",
      bytes_text(model_bytes), usual_sample_tokens, bytes_text(cache_bytes),
      seconds ? ", and about " + duration_text(*seconds) : "");
}

std::optional<VerdictForecast> forecast_verdict(const federation::FederationConfig& config,
                                                const federation::Speeds* speeds) {
  const auto shape = generating_model(config);
  if (!shape) return std::nullopt;
  const std::uint64_t bytes = model::parameter_counts(*shape).total();
  VerdictForecast out{obstacle_for(config, bytes), bytes};
  out.cache_bytes = usual_sample_tokens * model::KvCache::bytes_per_token(*shape);
  if (out.obstacle.empty() && speeds != nullptr) {
    federation::FederationConfig local = config;
    local.encryption.oracle = federation::OracleKind::plain_int8;
    const double token =
        federation::TimeModel{local, *shape, *speeds}.forward(0, (*shape)->blocks, 1);
    out.seconds = verdict_passes * usual_sample_tokens * (token + speeds->head / 2);
  }
  return out;
}

nlohmann::ordered_json to_json(const VerdictForecast& verdict) {
  return {{"generates", verdict.obstacle.empty()},
          {"model_bytes", verdict.model_bytes},
          {"cache_bytes", verdict.cache_bytes},
          {"seconds", verdict.seconds ? nlohmann::ordered_json(*verdict.seconds) : nullptr}};
}

}  // namespace hippocrypt::app
