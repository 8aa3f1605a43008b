#pragma once
// Forecasts a hospital's disk space.

#include <nlohmann/json.hpp>
#include <string>
#include "federation/common/federation_config.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::app {

struct DiskForecast {
  std::uint64_t model = 0;  ///< includes its converted forms in the cache
  std::uint64_t hints = 0;
  std::uint64_t states = 0;  ///< of the notes
  const char* states_name = "hidden states";
  std::uint64_t run = 0;  ///< the journal, checkpoints and adapters

  std::uint64_t total() const { return model + hints + states + run; }
  std::string text() const;
};

struct StoredAmounts {
  std::uint64_t tokens = 0;  ///< of the hospital's notes
  std::uint64_t feature_rows = 0;
  std::uint64_t trained_values = 0;
  std::uint64_t hint_bytes = 0;
  std::uint64_t adapted_tokens = 0;  ///< those of `tokens` that the adapter acts on
};

DiskForecast forecast_disk(const federation::FederationConfig& config,
                           const model::ModelConfig& shape, const StoredAmounts& stored);

nlohmann::ordered_json to_json(const DiskForecast& disk);

}  // namespace hippocrypt::app
