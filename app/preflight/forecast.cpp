#include "app/preflight/forecast.hpp"

#include <algorithm>

#include "app/settings/site_config.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/common/needed_for_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/aggregator_traffic.hpp"
#include "federation/plan/link_traffic.hpp"
#include "federation/plan/memory_forecast.hpp"
#include "federation/plan/server_traffic.hpp"
#include "federation/server/product_server.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::SiteFile;

/// What journals and ledgers take besides adapters, and how many adapters a party keeps of a
/// round that goes on.
constexpr std::uint64_t journal_bytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kept_adapters = 16;
constexpr std::uint64_t value_bytes = 8;

std::size_t trained_values(const FederationConfig& config, const model::ModelConfig& shape,
                           const model::LoraAdapter& adapter) {
  return model::trainable_count(shape, adapter.config(),
                                federation::trainable_of(config.adapter.mode));
}

RoundNeeds needs(const federation::Traffic& traffic, double share, const FederationConfig& config) {
  return {static_cast<double>(traffic.up) * share, static_cast<double>(traffic.down) * share,
          config.rounds.deadline_s};
}

/// How much of a model lies in the blocks.
double share_of(const protocol::BlockRange& range, std::size_t blocks) {
  const std::size_t first = std::min<std::size_t>(range.first, blocks);
  const std::size_t end = std::min<std::size_t>(std::size_t{range.last} + 1, blocks);
  return end > first ? static_cast<double>(end - first) / static_cast<double>(blocks) : 0;
}

Result<SiteForecast> forecast_hospital(const SiteFile& site, const FederationConfig& config,
                                       const model::ModelConfig& shape,
                                       std::uint64_t feature_rows) {
  HIPPOCRYPT_TRY(const auto adapter, federation::make_initial_adapter(config, shape));
  const std::size_t values = trained_values(config, shape, adapter);
  HIPPOCRYPT_TRY(const auto server, federation::server_traffic(
                                        config, shape, federation::HintStorage::of(site.hospital)));
  HIPPOCRYPT_TRY(const auto aggregator,
                 federation::aggregator_traffic(config, hospital_index(config, site), adapter));
  const auto memory = federation::forecast_memory(config, shape, SIZE_MAX, feature_rows);
  SiteForecast out;
  out.memory_bytes = memory.hospital_process();
  // The model is there already, and the run itself checks the space for its hidden states.
  out.disk_bytes = journal_bytes + kept_adapters * values * value_bytes + server.kept_hint_bytes +
                   federation::Parts{config}.stored_bytes(feature_rows, shape);
  out.aggregator = needs(federation::on_link(aggregator.round, aggregator.round_frames), 1, config);
  const auto products = federation::products_on_link(server, config.run.steps_per_round);
  for (const auto& each : site.hospital.servers) {
    const double share = share_of(each.blocks, config.layers_used(shape->blocks));
    RoundNeeds& line = out.servers.emplace_back(needs(products, share, config));
    line.once_up_bytes = share * static_cast<double>(server.preparation.up);
    line.once_down_bytes = share * static_cast<double>(server.preparation.down);
  }
  return out;
}

Result<SiteForecast> forecast_server(const SiteFile& site, const FederationConfig& config) {
  SiteForecast out;
  out.memory_bytes = site.server.limits.memory_bytes;
  std::uint64_t opening = 0;
  for (const auto& each : site.server.models) {
    HIPPOCRYPT_TRY(const auto shape, model::open_config(each.path.string()));
    const auto memory = federation::forecast_memory(config, shape, 0);
    const auto counts = model::parameter_counts(shape);
    out.memory_bytes += memory.server;
    const protocol::NeededProducts needed{
        .first_backward = needed_for_training(config, shape->blocks).first_backward};
    out.disk_bytes +=
        federation::stored_server_bytes(config.encryption, shape, {needed, each.blocks});
    opening = std::max(
        opening, memory.program + value_bytes * (counts.client() + counts.frozen / shape->blocks));
  }
  out.memory_bytes += opening;
  return out;
}

Result<SiteForecast> forecast_aggregator(const FederationConfig& config,
                                         const model::ModelConfig& shape) {
  HIPPOCRYPT_TRY(const auto adapter, federation::make_initial_adapter(config, shape));
  const std::size_t values = trained_values(config, shape, adapter);
  SiteForecast out;
  const std::uint64_t updates = config.hospitals.size() + kept_adapters;
  out.memory_bytes = journal_bytes + updates * values * value_bytes;
  out.disk_bytes = journal_bytes + updates * values * value_bytes;
  return out;
}

}  // namespace

Result<SiteForecast> forecast_site(const SiteFile& site, const FederationConfig& config,
                                   const model::ModelConfig& shape, std::uint64_t feature_rows) {
  switch (site.role) {
    case federation::PartyRole::hospital:
      return forecast_hospital(site, config, shape, feature_rows);
    case federation::PartyRole::server:
      return forecast_server(site, config);
    case federation::PartyRole::aggregator:
      break;
  }
  return forecast_aggregator(config, shape);
}

}  // namespace hippocrypt::app
