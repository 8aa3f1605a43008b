#include "app/planning/placement/choice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "app/planning/placement/local_layers.hpp"
#include "app/planning/placement/machine_speeds.hpp"
#include "app/planning/placement/server_probe.hpp"
#include "app/planning/recent_timing.hpp"
#include "app/settings/network/environment_proxy.hpp"
#include "base/file.hpp"
#include "base/machine_limits.hpp"
#include "base/text.hpp"
#include "federation/common/needed_for_run.hpp"
#include "federation/common/versioned_json.hpp"
#include "federation/plan/memory_forecast.hpp"
#include "federation/server/product_server.hpp"
#include "model/files/home_blocks.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/json.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {
namespace {

using federation::FederationConfig;
using federation::OracleKind;

constexpr const char* placement_name = "placement.json";
constexpr federation::JsonFormat placement_format{
    1, 4096, 4, " is damaged: server_blocks must be a number of layers; delete the file"};

/// Without a site the server is in this process. One on this machine may have a GPU of its own.
bool server_shares_processor(const FederationConfig& config, const federation::SiteFile* site) {
  if (site == nullptr) return true;
  return config.server.device == federation::ServerDevice::cpu &&
         std::ranges::any_of(site->hospital.servers, [](const federation::BlindServerPeer& server) {
           return server.peer.proxy.empty() && is_this_machine(lower(server.peer.host));
         });
}

/// Returns why no timing could give the server more layers than it must have, or an empty text.
std::string reason_against_server(const FederationConfig& config,
                                  const federation::SiteFile* site) {
  if (site != nullptr && site->hospital.servers.empty()) return "the site has no blind server";
  if (server_shares_processor(config, site))
    return "a blind server that shares this processor cannot be faster";
  return {};
}

Result<federation::Speeds> recent_speeds(const FederationConfig& config,
                                         const model::ModelConfig& shape) {
  const CachedValue timing = recent_timing(config, "speeds");
  if (const auto speeds = timing.load<federation::Speeds>()) return *speeds;
  HIPPOCRYPT_TRY(const federation::Speeds speeds, measure_speeds(config, shape));
  timing.store(speeds);
  return speeds;
}

std::string reason_of_choice(std::uint32_t server_blocks, const Survey& found) {
  if (!found.server_failure.empty()) return found.server_failure;
  if (server_blocks > found.circumstances.least_server_blocks)
    return "the blind server is much faster";
  if (server_blocks > 0) return "this machine lacks the weights or the memory for them";
  return found.against_server.empty() ? "the blind server would not be much faster"
                                      : found.against_server;
}

}  // namespace

std::uint32_t least_server_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                                  const federation::SiteFile* site) {
  const bool is_part = model::is_hospital_part(config.model.path);
  if (!is_part && !reason_against_server(config, site).empty()) return 0;
  const std::uint64_t usable = available_memory().value_or(UINT64_MAX) / 5 * 4;
  if (!is_part && shape->blocks * model::int8_block_bytes(shape) <= usable) return 0;
  FederationConfig remote = config;
  remote.encryption.oracle = OracleKind::encrypted;
  const std::uint64_t needed = forecast_memory(remote, shape).hospital_process();
  const std::size_t fitting = (usable - std::min(usable, needed)) / model::int8_block_bytes(shape);
  const std::size_t at_home = std::min(
      fitting, is_part ? model::count_home_blocks(config.model.path, shape) : shape->blocks);
  return static_cast<std::uint32_t>(shape->blocks - at_home);
}

Result<Survey> survey(const FederationConfig& config, const model::ModelConfig& shape,
                      const federation::SiteFile* site, const std::atomic<bool>* stop,
                      SurveyFor purpose) {
  Survey found;
  found.circumstances.least_server_blocks = least_server_blocks(config, shape, site);
  found.against_server = reason_against_server(config, site);
  if (purpose == SurveyFor::choice && !found.against_server.empty()) return found;
  HIPPOCRYPT_TRY(found.circumstances.speeds, purpose == SurveyFor::table
                                                 ? recent_speeds(config, shape)
                                                 : measure_speeds(config, shape));
  if (site == nullptr) return found;
  found.circumstances.hints = federation::HintStorage::of(site->hospital);
  if (config.encryption.oracle != OracleKind::automatic || site->hospital.servers.empty())
    return found;
  static const std::atomic<bool> never{false};
  const Status probed =
      probe_server(*site, config, shape, stop != nullptr ? *stop : never, found.circumstances);
  if (probed) return found;
  if (probed.error().code == Errc::cancelled) return probed.error();
  found.server_failure = "the blind server could not be measured: " + probed.error().detail;
  return found;
}

std::uint32_t chosen_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                            const Survey& found) {
  if (!found.against_server.empty()) return found.circumstances.least_server_blocks;
  return choose_server_blocks(config, shape, found.circumstances);
}

Result<std::string> place_blocks(FederationConfig& config,
                                 const std::optional<std::filesystem::path>& continued_run,
                                 const federation::SiteFile* site, const std::atomic<bool>* stop) {
  federation::EncryptionConfig& encryption = config.encryption;
  if (!encryption.is_automatic()) return fit_local_layers(config);
  HIPPOCRYPT_TRY(const auto shape, model::open_config(config.model.path.string()));
  std::string reason = encryption.is_undecided() ? "as before in this run" : "as configured";
  if (continued_run) HIPPOCRYPT_TRY_VOID(restore_placement(encryption, *continued_run));
  if (encryption.is_undecided()) {
    HIPPOCRYPT_TRY(const Survey found, survey(config, shape, site, stop, SurveyFor::choice));
    encryption.server_blocks = chosen_blocks(config, shape, found);
    reason = "because " + reason_of_choice(encryption.server_blocks, found);
  }
  return fmt::format("backend auto: computing {}, {}",
                     split_text(encryption.blocks_at_server(shape->blocks), shape->blocks), reason);
}

Status keep_placement(const federation::EncryptionConfig& encryption,
                      const std::filesystem::path& run_folder) {
  if (!encryption.is_automatic()) return {};
  const std::string text = model::json_text(
      {{"version", placement_format.version}, {"server_blocks", encryption.server_blocks}});
  return write_file_atomically(run_folder / placement_name, as_bytes(text));
}

Status restore_placement(federation::EncryptionConfig& encryption,
                         const std::filesystem::path& run_folder) {
  if (!encryption.is_undecided()) return {};
  const auto read = [](const nlohmann::json& json) {
    const nlohmann::json& blocks = json.at("server_blocks");
    federation::require_json(blocks.is_number_unsigned() && blocks < federation::left_open);
    return blocks.get<std::uint32_t>();
  };
  HIPPOCRYPT_TRY(const auto kept, load_json(run_folder / placement_name, placement_format, read));
  if (kept) encryption.server_blocks = *kept;
  return {};
}

Status check_room_for_server(const FederationConfig& config, bool is_remote) {
  const auto shape = model::open_config(config.model.path.string());
  if (!shape || !config.encryption.uses_server()) return {};  // Opening the model reports errors.
  const auto memory = forecast_memory(config, *shape);
  const Status fits = check_room_for("the model's local part and a micro-batch",
                                     is_remote ? memory.hospital_process() : memory.peak(1));
  if (!fits) {
    return fits.error().with_detail(fits.error().detail +
                                    ", or lower encryption.tile_tokens and encryption.train_tiles");
  }
  if (is_remote) return {};
  return check_server_disk(config.encryption, config.server, *shape,
                           {needed_for_training(config, (*shape)->blocks)});
}

std::string split_text(std::size_t server_blocks, std::size_t blocks) {
  if (server_blocks == 0) return "all layers locally";
  if (server_blocks >= blocks) return "all layers on the blind server";
  return fmt::format("{} of {} layers on the blind server", server_blocks, blocks);
}

}  // namespace hippocrypt::app
