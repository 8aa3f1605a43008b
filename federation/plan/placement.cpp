#include "federation/plan/placement.hpp"

#include <algorithm>
#include <cmath>
#include <deque>

#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/backend/scale_calibration.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/plan/server_traffic.hpp"
#include "federation/protocol/core/tile_size.hpp"
#include "model/linear/packed_oracle.hpp"

namespace hippocrypt::federation {
namespace {

/// A choice must not depend on the notes, so it assumes that they fill this share of their public
/// bounds. Local compute skips the rest, and a blind server gets it as padding.
constexpr double assumed_fill = 0.5;
/// Timings on a busy machine are off by tens of percent, so a server must be this many times as
/// fast as the alternative.
constexpr double required_speedup = 2;

/// Seconds of one tile.
struct TileStages {
  double encrypt, up, multiply, down, decrypt, round_trip;
};

/// Follows protocol::EncryptedOracle: hospital, server and both directions of the line each work on
/// one tile at a time.
double pipelined_seconds(const TileStages& tile, std::size_t tiles, std::size_t in_flight) {
  double hospital = 0, up = 0, server = 0, down = 0;
  std::deque<double> arrivals;
  const auto decrypt_oldest = [&] {
    hospital = std::max(hospital, arrivals.front()) + tile.decrypt;
    arrivals.pop_front();
  };
  for (std::size_t i = 0; i < tiles; ++i) {
    hospital += tile.encrypt;
    if (arrivals.size() == in_flight) decrypt_oldest();
    up = std::max(up, hospital) + tile.up;
    server = std::max(server, up) + tile.multiply;
    down = std::max(down, server) + tile.down;
    arrivals.push_back(down + tile.round_trip);
  }
  while (!arrivals.empty()) decrypt_oldest();
  return hospital;
}

class SimulatedClock {
 public:
  /// The notes fill the share `fill` of their public bounds.
  SimulatedClock(FederationConfig config, const model::ModelConfig& shape,
                 const Circumstances& given, double fill)
      : config_{std::move(config)}, shape_{shape}, given_{given}, fill_{fill} {}

  Placement run_with(std::uint32_t server_blocks) {
    config_.encryption.oracle = OracleKind::automatic;
    config_.encryption.server_blocks = server_blocks;
    const std::size_t skipped = skipped_blocks(config_, shape_);
    const bool is_exact = config_.training.backprop == Backprop::exact;
    const StepRoom room = step_room(config_.training, config_.encryption);
    const double tokens = server_blocks > skipped
                              ? static_cast<double>(room.pass_tokens)
                              : fill_ * mean_batch_bound(room) / config_.training.accumulate;
    double step = config_.training.accumulate *
                  (forward(skipped, layers(), tokens) + (is_exact ? backward(tokens) : 0) +
                   tokens * given_.speeds.head);

    const double held_out = static_cast<double>(eval_capacity(config_.encryption)) *
                            (server_blocks > skipped ? 1 : fill_);
    const double evaluations = config_.uses_features() ? (config_.trains_lora() ? 1 : 0) : 2;
    double once = evaluations * forward(skipped, layers(), held_out) +
                  held_out * given_.speeds.head + preparation(skipped) + inputs(skipped);
    const auto traffic = server_traffic(config_, shape_, given_.hints);
    if (!traffic) return {server_blocks, HUGE_VAL, HUGE_VAL};  // no server can hold the model
    if (given_.line) {
      step += static_cast<double>(traffic->step_hints.down) / given_.line->down_bytes_per_s;
      once += static_cast<double>(traffic->setup.down + traffic->preparation_hints.down) /
              given_.line->down_bytes_per_s;
    }
    return {server_blocks, config_.trains_lora() ? step : 0,
            once + step * static_cast<double>(config_.lora_steps())};
  }

 private:
  std::size_t layers() const { return config_.layers_used(shape_->blocks); }

  double mean_batch_bound(const StepRoom& room) const {
    const double bound =
        std::min(config_.privacy.expected_lot * config_.training.patient_step_tokens(),
                 static_cast<double>(room.lot_capacity()));
    if (config_.head.tokens == 0) return bound;
    return std::min(bound,
                    config_.privacy.sampling_rate * static_cast<double>(config_.head.tokens));
  }

  /// The head's own steps take the same time with every backend, and are left out.
  double features() const {
    const double whitening = static_cast<double>(public_feature_passes(config_)) *
                             forward(0, layers(), static_cast<double>(whitening_tokens(shape_)));
    if (config_.encryption.uses_server()) {
      if (feature_token_bound(config_) == 0) return HUGE_VAL;
      return whitening +
             static_cast<double>(feature_passes(config_)) *
                 forward(0, layers(), static_cast<double>(feature_pass_tokens(config_)));
    }
    return whitening +
           forward(0, layers(), fill_ * static_cast<double>(assumed_feature_tokens(config_)));
  }

  /// An activated adapter takes its inputs through the adapted layers once.
  double inputs(std::size_t skipped) const {
    if (!config_.adapter.is_activated()) return 0;
    if (config_.encryption.server_blocks <= skipped)
      return forward(skipped, layers(),
                     fill_ * static_cast<double>(assumed_feature_tokens(config_)));
    if (feature_token_bound(config_) == 0) return HUGE_VAL;
    return static_cast<double>(feature_passes(config_)) *
           forward(skipped, layers(), static_cast<double>(feature_pass_tokens(config_)));
  }

  double preparation(std::size_t skipped) const {
    if (config_.head.rounds > 0) return features();
    if (!config_.encryption.uses_server()) {
      const double units = config_.privacy.expected_lot / config_.privacy.sampling_rate;
      return forward(0, skipped, fill_ * units * config_.training.max_patient_tokens);
    }
    const auto pass =
        static_cast<double>(step_room(config_.training, config_.encryption).pass_tokens);
    const double states =
        static_cast<double>(sent_state_tokens(config_)) / pass * forward(0, skipped, pass);
    if (!config_.encryption.checks_scale()) return states;
    return states + forward(0, layers(), calibration_tokens) + backward(calibration_tokens);
  }

  double forward(std::size_t first, std::size_t end, double tokens) const {
    double seconds = static_cast<double>(end - first) * tokens * given_.speeds.block_rest / 3;
    for (const model::LinearSite site : model::linear_sites(first, end - first)) {
      seconds += product(site, false, tokens);
    }
    return seconds;
  }

  double backward(double tokens) const {
    const std::size_t first = config_.adapter.first_block(layers());
    const auto sites = model::linear_sites(first, layers() - first);
    double seconds =
        static_cast<double>(layers() - first) * tokens * given_.speeds.block_rest * 2 / 3;
    for (std::size_t i = 1; i < sites.size(); ++i) seconds += product(sites[i], true, tokens);
    return seconds;
  }

  double product(model::LinearSite site, bool is_backward, double tokens) const {
    const EncryptionConfig& encryption = config_.encryption;
    auto in = static_cast<double>(shape_.in_features(site.group));
    auto out = static_cast<double>(shape_.out_features(site.group));
    if (site.block >= encryption.server_blocks) {
      const Speeds& speeds = given_.speeds;
      const bool may_pack = encryption.server_blocks == 0 || model::packs_local_layers(shape_);
      const bool is_packed = may_pack && speeds.packed_weight > 0;
      return in * out * tokens * (is_packed ? speeds.packed_weight : speeds.home_weight);
    }
    if (is_backward) std::swap(in, out);
    const crypto::WireFormat wire = is_backward ? encryption.backward_wire() : encryption.wire();
    const double main = at_server(in, out, wire, tokens);
    return main + (encryption.checks_scale()
                       ? at_server(in, out, wire, tokens / protocol::retry_stride)
                       : 0);
  }

  double at_server(double in, double out, crypto::WireFormat wire, double tokens) const {
    const double full = config_.encryption.tile_tokens;
    const double tiles = std::ceil(tokens / full), width = std::min(tokens, full);
    // About half of the cipher's work is transforms, which a narrow tile needs in full.
    const double cipher = given_.speeds.cipher_value * (width + full) / 2;
    const double multiply = in * out * width * given_.speeds.server_weight;
    if (!given_.line) return tiles * ((in + out) * cipher + multiply);
    const ServerLine& line = *given_.line;
    const TileStages tile{
        in * cipher,  in * width * wire.upload_bits / 8 / line.up_bytes_per_s,
        multiply,     out * width * wire.download_bits / 8 / line.down_bytes_per_s,
        out * cipher, line.round_trip_s};
    const double for_all_hospitals =
        static_cast<double>(config_.hospitals.size()) * tiles * multiply;
    return std::max(for_all_hospitals, pipelined_seconds(tile, static_cast<std::size_t>(tiles),
                                                         config_.encryption.tiles_in_flight));
  }

  FederationConfig config_;
  const model::ModelConfig& shape_;
  const Circumstances& given_;
  double fill_;
};

}  // namespace

Placement time_placement(const FederationConfig& config, const model::ModelConfig& shape,
                         const Circumstances& given, std::uint32_t server_blocks) {
  return SimulatedClock{config, shape, given, 1}.run_with(server_blocks);
}

std::uint32_t choose_server_blocks(const FederationConfig& config, const model::ModelConfig& shape,
                                   const Circumstances& given) {
  std::uint32_t chosen = given.least_server_blocks;
  if (!given.line) return chosen;
  SimulatedClock clock{config, shape, given, assumed_fill};
  double to_beat = clock.run_with(chosen).run_seconds / required_speedup;
  for (std::uint32_t blocks = given.least_server_blocks + 1; blocks <= shape->blocks; ++blocks) {
    // Layers above the head do not run, and a server that has all others spares their weights.
    if (blocks >= config.layers_used(shape->blocks) && blocks < shape->blocks) continue;
    const double seconds = clock.run_with(blocks).run_seconds;
    if (seconds < to_beat) {
      to_beat = seconds;
      chosen = blocks;
    }
  }
  return chosen;
}

std::optional<double> break_even_megabits(const FederationConfig& config,
                                          const model::ModelConfig& shape, Circumstances given) {
  const double round_trip = given.line ? given.line->round_trip_s : 0;
  const auto server_gains = [&](double megabits) {
    given.line = ServerLine::of_megabits(megabits, round_trip);
    return choose_server_blocks(config, shape, given) > given.least_server_blocks;
  };
  double slow = 1, fast = 400'000;
  if (!server_gains(fast)) return std::nullopt;
  while (fast > 1.02 * slow) {
    const double middle = std::sqrt(slow * fast);
    (server_gains(middle) ? fast : slow) = middle;
  }
  return fast;
}

}  // namespace hippocrypt::federation
