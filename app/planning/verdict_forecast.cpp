#include "app/planning/verdict_forecast.hpp"

#include <fmt/format.h>
#include "common/quantities.hpp"
#include "model/files/open_weights.hpp"
#include "model/transformer/kv_cache.hpp"
#include "settings/factor_setting.hpp"

namespace hippocrypt::app {
namespace {

/// A hospital that uses a blind server does not load a larger model only for the verdict.
constexpr std::uint64_t most_verdict_model_bytes = 1'000'000'000;
/// A verdict reads its sample before training and again after it. Writing the answers takes about
/// as long as reading.
constexpr double verdict_passes = 4;

/// Returns the model, if the verdict would generate text with the built-in engine.
std::optional<model::ModelConfig> generating_model(const federation::FederationConfig& config) {
  if (config.has_head() || !has_answer_rules(config.task) || config.encryption.engine.is_external())
    return std::nullopt;
  auto shape = model::open_config(config.model.path.string());
  if (!shape) return std::nullopt;
  return std::move(*shape);
}

}  // namespace

std::string verdict_obstacle(const federation::FederationConfig& config) {
  if (model::is_hospital_part(config.model.path)) return "needs the whole model locally";
  const auto shape = generating_model(config);
  if (!shape || !config.encryption.uses_server()) return {};
  const std::uint64_t bytes = model::parameter_counts(*shape).total();
  if (bytes <= most_verdict_model_bytes) return {};
  return fmt::format(
      "needs the whole model in memory ({}); `hippocrypt eval {}` scores the answers",
      bytes_text(static_cast<double>(bytes)), config.task.type);
}

std::string VerdictForecast::text() const {
  if (!obstacle.empty()) return "uses the answers' loss and generates nothing, as that " + obstacle;
  return fmt::format(
      "generates answers locally after the run, with {} of memory for the model and up to {} for "
      "the KV cache{}",
      bytes_text(static_cast<double>(model_bytes)), bytes_text(static_cast<double>(cache_bytes)),
      seconds ? fmt::format("; about {} for {} tokens of held-out notes", duration_text(*seconds),
                            usual_sample_tokens)
              : "");
}

std::optional<VerdictForecast> forecast_verdict(const federation::FederationConfig& config,
                                                const federation::Speeds* speeds) {
  const auto shape = generating_model(config);
  if (!shape) return std::nullopt;
  VerdictForecast out{verdict_obstacle(config), model::parameter_counts(*shape).total()};
  out.cache_bytes = usual_sample_tokens * model::KvCache::bytes_per_token(*shape);
  if (out.obstacle.empty() && speeds != nullptr) {
    const double weight = speeds->packed_weight > 0 ? speeds->packed_weight : speeds->home_weight;
    out.seconds = verdict_passes * usual_sample_tokens *
                  (weight * static_cast<double>(out.model_bytes) +
                   speeds->block_rest / 3 * static_cast<double>((*shape)->blocks));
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
