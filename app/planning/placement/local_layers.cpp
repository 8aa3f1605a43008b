#include "app/planning/placement/local_layers.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <utility>

#include "federation/common/parts/parts.hpp"
#include "model/files/home_blocks.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::app {

std::size_t study_local_layers(const federation::FederationConfig& config,
                               const model::ModelConfig& shape) {
  const std::size_t layers = shape->blocks;
  if (!config.encryption.is_automatic()) return layers - config.encryption.blocks_at_server(layers);
  const std::size_t first = config.adapter.first_block(layers);
  return federation::Parts{config}.stored_rows() || first == 0 ? 0 : layers - first;
}

std::string client_part_misfit(const federation::FederationConfig& config, bool has_server) {
  const std::filesystem::path& part = config.model.path;
  if (!model::is_hospital_part(part)) return {};
  if (!has_server || !config.encryption.uses_server()) {
    return part.string() +
           " cannot train without a blind server, and this study uses none; give the whole model";
  }
  const auto opened = model::load_hospital_part(part);
  if (!opened) return opened.error().detail;
  const std::size_t channels = config.encryption.exact_channels;
  const std::size_t held = model::count_home_blocks(part, opened->model.config);
  const std::size_t wanted = study_local_layers(config, opened->model.config);
  std::string cause;
  if (channels > 0 && opened->part.exact_channels != channels) {
    cause = fmt::format("has {} exact channels and the study needs {}, so the run will not start",
                        opened->part.exact_channels, channels);
  } else if (held < wanted) {
    cause = fmt::format(
        "has {} of the {} layers that this hospital should compute, so every step will cross the "
        "blind server, with many times the traffic",
        held, wanted);
  }
  if (cause.empty()) return {};
  return fmt::format(
      "{} {}; make it again with `hippocrypt model client-part MODEL {} --study FILE`, "
      "giving the invitation or the federation's file",
      part.string(), cause, part.string());
}

Status check_part_has_server(const federation::FederationConfig& config) {
  const std::string part = config.model.path.string();
  if (!model::is_hospital_part(part)) return {};
  if (config.server.site.empty()) {
    return Error{Errc::invalid_config,
                 part +
                     " is a client part, whose frozen weights only a remote blind server has; "
                     "give that server's pairing file to `hippocrypt init` with --server, or "
                     "use the whole model"};
  }
  if (config.encryption.uses_server()) return {};
  return Error{Errc::invalid_config, part +
                                         " is a client part, which cannot compute locally; use "
                                         "the backend encrypted, or the whole model"};
}

std::string fit_local_layers(federation::FederationConfig& config) {
  std::uint32_t& layers = config.encryption.local_layers;
  if (layers == 0 || !model::is_hospital_part(config.model.path)) return {};
  const auto shape = model::open_config(config.model.path.string());
  if (!shape) return {};
  const auto held = static_cast<std::uint32_t>(model::count_home_blocks(config.model.path, *shape));
  if (held >= layers) return {};
  return fmt::format(
      "the hospital's part has {} local layers, so every step crosses the blind server; a part "
      "made with --local-layers {} needs far less traffic",
      held, std::exchange(layers, held));
}

}  // namespace hippocrypt::app
