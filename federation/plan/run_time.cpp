#include "federation/plan/run_time.hpp"

#include <algorithm>
#include <cmath>
#include <deque>

#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/data/window_draw.hpp"
#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/protocol/core/tile_size.hpp"
#include "model/linear/packed_oracle.hpp"

namespace hippocrypt::federation {
namespace {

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

}  // namespace

void NoteTokens::add(const FederationConfig& config, const HospitalData& data, double weight) {
  for (const DataUnit& unit : data.train) {
    const DataUnit drawn = draw_windows(unit, 0, 0);
    for (const TokenSequence& sequence : drawn.sequences) {
      const std::size_t answer =
          std::min(sequence.size(), sequence.predicted() + usual_invocation_tokens);
      sequences += weight;
      epoch += weight * static_cast<double>(sequence.size());
      answers += weight * static_cast<double>(answer);
    }
  }
  heldout += weight * static_cast<double>(DataUnit{data.heldout}.token_count());
  states = epoch + heldout;
  const Stage first = Parts{config}.stages().front();
  if (!first.rows) prepared = states;
  if (!first.rows || first.steps == 0 || !first.rows->needs_model) return;
  double rows = 0;
  const auto store = [&](const std::vector<TokenSequence>& windows, double share) {
    for (const TokenSequence& window : windows) {
      prepared += weight * share * static_cast<double>(window.size());
      rows += share * static_cast<double>(window.rows.size());
    }
  };
  const double needed = needed_feature_share(config);
  for (const DataUnit& unit : data.train) store(unit.sequences, needed);
  store(data.heldout, 1);
  most_rows = std::max(most_rows, static_cast<std::uint64_t>(rows));
}

TimeModel::TimeModel(const FederationConfig& config, const model::ModelConfig& shape,
                     const Speeds& speeds, std::optional<ServerLine> line)
    : config_{config},
      shape_{shape},
      speeds_{speeds},
      line_{line},
      server_blocks_{config.encryption.blocks_at_server(config.layers_used(shape->blocks))} {}

RunTime TimeModel::of_run(const NoteTokens& notes) const {
  const RunPasses passes = run_passes(config_, shape_);
  RunTime time{.preparation = hidden_states(notes.states)};
  for (const ModelPass& pass : passes.preparation)
    (pass.holds_notes ? time.preparation : time.set_up) += seconds(pass, notes.prepared);
  time.evaluations = passes.evaluations * seconds(passes.evaluation, notes.heldout) +
                     tokens_of(passes.evaluation, notes.heldout) * speeds_.head;
  if (!passes.step) return time;
  const double rate = config_.privacy.sampling_rate;
  const double epoch = Parts{config_}.last_stage().skips_inputs ? notes.answers : notes.epoch;
  time.step = seconds(*passes.step, rate * epoch) +
              tokens_of(*passes.step, rate * notes.answers) * speeds_.head;
  return time;
}

/// Local compute takes only the notes' tokens, and a blind server gets the padding too.
double TimeModel::tokens_of(const ModelPass& pass, double of_notes) const {
  const bool is_local = pass.holds_notes && pass.first >= server_blocks_;
  return is_local ? of_notes : static_cast<double>(pass.count * pass.tokens);
}

double TimeModel::seconds(const ModelPass& pass, double of_notes) const {
  if (pass.count == 0) return 0;
  const auto count = static_cast<double>(pass.count);
  const double tokens = tokens_of(pass, of_notes) / count;
  return count * (forward(pass.first, pass.end, tokens) +
                  (pass.with_backward ? backward(pass.end, tokens) : 0));
}

double TimeModel::hidden_states(double tokens) const {
  const std::size_t skipped = skipped_blocks(config_, shape_);
  if (skipped == 0 || server_blocks_ == 0) return forward(0, skipped, tokens);
  const auto pass =
      static_cast<double>(step_room(config_.training, config_.encryption).pass_tokens);
  return static_cast<double>(sent_state_tokens(config_)) / pass * forward(0, skipped, pass);
}

double TimeModel::forward(std::size_t first, std::size_t end, double tokens) const {
  double seconds = static_cast<double>(end - first) * tokens * speeds_.block_rest / 3;
  for (const model::LinearSite site : model::linear_sites(first, end - first)) {
    seconds += product(site, false, tokens);
  }
  return seconds;
}

double TimeModel::backward(std::size_t end, double tokens) const {
  const std::size_t first = config_.adapter.first_block(end);
  const auto sites = model::linear_sites(first, end - first);
  double seconds = static_cast<double>(end - first) * tokens * speeds_.block_rest * 2 / 3;
  for (std::size_t i = 1; i < sites.size(); ++i) seconds += product(sites[i], true, tokens);
  return seconds;
}

double TimeModel::product(model::LinearSite site, bool is_backward, double tokens) const {
  const EncryptionConfig& encryption = config_.encryption;
  auto in = static_cast<double>(shape_.in_features(site.group));
  auto out = static_cast<double>(shape_.out_features(site.group));
  if (site.block >= server_blocks_) {
    const bool may_pack = server_blocks_ == 0 || model::packs_local_layers(shape_);
    const bool is_packed = may_pack && speeds_.packed_weight > 0;
    return in * out * tokens * (is_packed ? speeds_.packed_weight : speeds_.home_weight);
  }
  if (is_backward) std::swap(in, out);
  const crypto::WireFormat wire = is_backward ? encryption.backward_wire() : encryption.wire();
  const double main = at_server(in, out, wire, tokens);
  return main + (encryption.checks_scale()
                     ? at_server(in, out, wire, tokens / protocol::retry_stride)
                     : 0);
}

double TimeModel::at_server(double in, double out, crypto::WireFormat wire, double tokens) const {
  const double full = config_.encryption.tile_tokens;
  const double tiles = std::ceil(tokens / full), width = std::min(tokens, full);
  // About half of the cipher's work is transforms, which a narrow tile needs in full.
  const double cipher = speeds_.cipher_value * (width + full) / 2;
  const double multiply = in * out * width * speeds_.server_weight;
  if (!line_) return tiles * ((in + out) * cipher + multiply);
  const ServerLine& line = *line_;
  const TileStages tile{in * cipher,  in * width * wire.upload_bits / 8 / line.up_bytes_per_s,
                        multiply,     out * width * wire.download_bits / 8 / line.down_bytes_per_s,
                        out * cipher, line.round_trip_s};
  const double for_all_hospitals = static_cast<double>(config_.hospitals.size()) * tiles * multiply;
  return std::max(for_all_hospitals, pipelined_seconds(tile, static_cast<std::size_t>(tiles),
                                                       config_.encryption.tiles_in_flight));
}

}  // namespace hippocrypt::federation
