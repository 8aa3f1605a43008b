#pragma once
// Forecasts a hospital's disk space and largest micro-batch, and what the verdict's generated
// answers cost it.

#include <optional>

#include <nlohmann/json.hpp>
#include "federation/client/training/local_plan.hpp"
#include "federation/plan/placement.hpp"

namespace hippocrypt::app {

struct VerdictForecast {
  std::string obstacle;           ///< says why the verdict uses the loss instead, if it does
  std::uint64_t model_bytes = 0;  ///< of the whole model in memory
  std::optional<double> seconds = {};

  std::string text() const;
};

/// Returns nothing unless the verdict would generate text with the built-in engine. It depends on
/// the settings and the model alone, so `plan` and the run agree.
std::optional<VerdictForecast> forecast_verdict(const federation::FederationConfig& config,
                                                const federation::Speeds* speeds = nullptr);

struct DiskForecast {
  std::uint64_t model = 0;  ///< includes its converted forms in the cache
  std::uint64_t hints = 0;
  std::uint64_t states = 0;  ///< hidden states or features
  std::uint64_t run = 0;     ///< the journal, checkpoints and adapters

  std::uint64_t total() const { return model + hints + states + run; }
  std::string text(bool has_head) const;
};

/// `tokens` are those of the hospital's notes, and `values` those that are trained. The caller adds
/// hints and features.
DiskForecast forecast_disk(const federation::FederationConfig& config,
                           const model::ModelConfig& shape, std::uint64_t tokens,
                           std::uint64_t values);

/// Returns the tokens that decide the memory of a step.
std::size_t largest_micro_batch(const federation::FederationConfig& config,
                                const model::ModelConfig& shape, const federation::LocalPlan& plan);

nlohmann::ordered_json to_json(const DiskForecast& disk);
nlohmann::ordered_json to_json(const VerdictForecast& verdict);

}  // namespace hippocrypt::app
