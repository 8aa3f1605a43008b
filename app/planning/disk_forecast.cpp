#include "app/planning/disk_forecast.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "app/common/quantities.hpp"
#include "app/planning/verdict_forecast.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/inputs/input_files.hpp"
#include "federation/common/activated_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/memory_forecast.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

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
  bytes += counts.frozen + counts.client() * sizeof(float);
  const auto verdict = forecast_verdict(config);
  const bool has_verdict =
      verdict ? verdict->obstacle.empty()
              : !config.task.labels.empty() || !federation::Parts{config}.readout().generates;
  const bool packs = has_verdict || encryption.blocks_at_server(shape->blocks) < shape->blocks;
  return bytes + (packs ? model::packed_model_bytes(shape) : 0);
}

}  // namespace

DiskForecast forecast_disk(const federation::FederationConfig& config,
                           const model::ModelConfig& shape, const StoredAmounts& stored) {
  constexpr std::uint64_t adapter_copies = 12;
  DiskForecast out{.model = model_disk_bytes(config, shape),
                   .hints = stored.hint_bytes,
                   .run = adapter_copies * stored.trained_values * sizeof(float)};
  if (const auto rows = federation::Parts{config}.stored_rows()) {
    out.states = rows->file_bytes(stored.feature_rows, shape);
    out.states_name = rows->name;
    return out;
  }
  const std::size_t skipped = skipped_blocks(config, shape);
  const bool has_inputs = caches_inputs(config);
  if (skipped > 0 && (!has_inputs || config.encryption.uses_server()))
    out.states = state_file_bytes(config.encryption, stored.tokens, shape->hidden);
  if (has_inputs) {
    out.states += federation::InputShape::of(shape, skipped)
                      .bytes(stored.tokens - stored.adapted_tokens, stored.adapted_tokens);
  }
  return out;
}

std::string DiskForecast::text() const {
  return fmt::format("{} for one hospital ({} for the model, {} for hints, {} for {})",
                     bytes_text(total()), bytes_text(model), bytes_text(hints), bytes_text(states),
                     states_name);
}

nlohmann::ordered_json to_json(const DiskForecast& disk) {
  return {{"bytes", disk.total()},
          {"model", disk.model},
          {"hints", disk.hints},
          {"states", disk.states},
          {"run", disk.run}};
}

}  // namespace hippocrypt::app
