#pragma once
// Forecasts what the verdict's generated answers cost a hospital.

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include "federation/plan/run_time.hpp"

namespace hippocrypt::app {

/// The verdict reads about so many tokens of held-out notes, unless they have labels.
inline constexpr std::size_t usual_sample_tokens = 8'000;

/// Says why the verdict cannot measure the task and uses the loss instead, or returns nothing.
std::string verdict_obstacle(const federation::FederationConfig& config);

struct VerdictForecast {
  std::string obstacle;           ///< says why the verdict uses the loss instead, if it does
  std::uint64_t model_bytes = 0;  ///< of the whole model in memory
  std::uint64_t cache_bytes = 0;  ///< of the KV cache, if it holds the usual sample at once
  std::optional<double> seconds = {};

  std::string text() const;
};

/// Returns nothing unless the verdict would generate text with the built-in engine. It depends on
/// the settings and the model alone, so `plan` and the run agree.
std::optional<VerdictForecast> forecast_verdict(const federation::FederationConfig& config,
                                                const federation::Speeds* speeds = nullptr);

nlohmann::ordered_json to_json(const VerdictForecast& verdict);

}  // namespace hippocrypt::app
