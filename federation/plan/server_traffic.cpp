#include "federation/plan/server_traffic.hpp"

#include <algorithm>
#include <limits>
#include <vector>

#include "federation/client/backend/layer_pass.hpp"
#include "federation/client/data/prefix_tokens.hpp"
#include "federation/client/training/lot_packing.hpp"
#include "federation/common/needed_for_run.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/plan/run_passes.hpp"
#include "federation/protocol/core/envelope.hpp"
#include "federation/protocol/core/hint_pieces.hpp"
#include "federation/protocol/core/messages.hpp"
#include "federation/protocol/core/setup_layout.hpp"
#include "federation/protocol/core/tile_size.hpp"

namespace hippocrypt::federation {
namespace {

using protocol::Direction;

/// The stacked matrices in the setup's order.
std::vector<protocol::SiteEntry> sites_of(const model::ModelConfig& config) {
  std::vector<protocol::SiteEntry> sites;
  for (const auto [block, group] : model::linear_sites(0, config->blocks)) {
    protocol::SiteEntry site;
    site.block = block;
    site.group = static_cast<std::uint8_t>(group);
    site.out = static_cast<std::uint32_t>(config.out_features(group));
    site.in = static_cast<std::uint32_t>(config.in_features(group));
    sites.push_back(site);
  }
  return sites;
}

Status check_limits(const std::vector<protocol::SiteEntry>& sites) {
  bool fits = sites.size() <= protocol::max_sites;
  for (const auto& site : sites) {
    fits = fits && site.in <= protocol::max_features && site.out <= protocol::max_features;
  }
  if (fits) return {};
  return Error{Errc::limit_exceeded,
               "the model has more or larger matrices than the blind server's protocol allows; "
               "use encryption.oracle = \"plain-int8\" or a smaller model"};
}

/// How a hospital comes by its hints, in bytes: once in pieces, or piece by piece beside every
/// product whose hints are not kept.
class HintTraffic {
 public:
  /// Of these matrices, in the setup's order. `cache`: bytes that the hospital keeps; none: all.
  HintTraffic(const std::vector<protocol::SiteEntry>& sites, const crypto::Params& params,
              std::optional<std::uint64_t> cache, const protocol::NeededProducts& needed)
      : ring_dim_{params.ring_dim()} {
    protocol::HintLimit limit{cache.value_or(std::numeric_limits<std::uint64_t>::max())};
    const auto layout = protocol::lay_out_setup(sites, ring_dim_);
    for (std::size_t i = 0; i < sites.size(); ++i) {
      for (const auto direction : {Direction::forward, Direction::backward}) {
        const auto& site = layout.sites[i];
        const auto& hints =
            direction == Direction::forward ? site.forward_hints : site.backward_hints;
        const bool is_wanted = needed.has(sites[i].block, sites[i].group, direction) &&
                               needed.is_stored(sites[i].block);
        products_.push_back({hints.size_bytes, is_wanted && limit.keeps(hints.size_bytes)});
        if (products_.back().is_kept) kept_bytes_ += hints.size_bytes;
      }
    }
    setup_.up = protocol::frame_bytes(protocol::SetupRequest{}, 0);
    protocol::SetupTable table;
    table.params_name = params.name();
    table.sites = sites;
    setup_.down = protocol::frame_bytes(table, table.body_bytes());
    for (const Product& product : products_) {
      if (product.is_kept) setup_ += pieces_of(product).bytes;
    }
  }

  /// Row scales and the hints that are kept.
  const Traffic& setup() const { return setup_; }
  /// As they lie on disk or in memory.
  std::uint64_t kept_bytes() const { return kept_bytes_; }

  /// What words of hints take on the wire, in `pieces` frames each way.
  struct Pieces {
    Traffic bytes;
    std::uint64_t pieces = 0;
  };
  /// Of one call of a product of sites[site]; nothing where its hints are kept.
  Pieces streamed(std::size_t site, Direction direction) const {
    const std::size_t forward = 2 * site;
    const Product& product = products_[direction == Direction::forward ? forward : forward + 1];
    return product.is_kept ? Pieces{} : pieces_of(product);
  }

 private:
  struct Product {
    std::uint64_t bytes = 0;
    bool is_kept = false;
  };

  Pieces pieces_of(const Product& product) const {
    Pieces out;
    for (const auto& piece :
         protocol::cut_hints(product.bytes / sizeof(std::uint32_t), ring_dim_)) {
      protocol::HintReply reply;
      reply.words = piece.words;
      out.bytes += Traffic{protocol::frame_bytes(protocol::HintRequest{}, 0),
                           protocol::frame_bytes(reply, reply.body_bytes())};
      ++out.pieces;
    }
    return out;
  }

  std::size_t ring_dim_;
  std::vector<Product> products_;  ///< forward and backward, site after site
  Traffic setup_;
  std::uint64_t kept_bytes_ = 0;
};

/// Tiles and, where they are streamed, hints.
struct Pass {
  Traffic products, hints;
  std::uint64_t frames = 0;

  Traffic both() const { return products + hints; }
};

class PassCounter {
 public:
  PassCounter(const FederationConfig& config, std::size_t blocks,
              const std::vector<protocol::SiteEntry>& sites, const HintTraffic& hints)
      : encryption_{config.encryption},
        blocks_{blocks},
        first_adapted_{config.adapter.first_block(blocks)},
        sites_{sites},
        hints_{hints},
        scheme_{encryption_.oracle == OracleKind::encrypted_lwe ? protocol::Scheme::scalar
                                                                : protocol::Scheme::packed} {}

  /// Counts one of the pass's micro-batches.
  Pass count(const ModelPass& route) const {
    Pass out;
    const std::size_t end = std::min(route.end, encryption_.blocks_at_server(blocks_));
    for (std::size_t i = route.first * model::linear_group_count;
         i < end * model::linear_group_count; ++i) {
      add_call(i, Direction::forward, route, out);
      // Nothing below the first adapted qkv needs a gradient.
      if (route.with_backward && i > first_adapted_ * model::linear_group_count) {
        add_call(i, Direction::backward, route, out);
      }
    }
    return out;
  }

  /// Each tile is a product of its own, and all of them share one download of the hints.
  Pass count_by_layer(std::size_t layers, std::uint64_t tokens) const {
    const std::size_t tile = encryption_.tile_tokens;
    Pass out = count({.end = layers, .tokens = (tokens - 1) % tile + 1, .is_padded = false});
    out.products += count({.end = layers, .tokens = tile}).products * ((tokens - 1) / tile);
    return out;
  }

 private:
  struct Shape {
    std::uint32_t inputs = 0, outputs = 0;
    crypto::WireFormat wire;
  };

  void add_call(std::size_t index, Direction direction, const ModelPass& route, Pass& out) const {
    const protocol::SiteEntry& site = sites_[index];
    const Shape shape = direction == Direction::forward
                            ? Shape{site.in, site.out, encryption_.wire()}
                            : Shape{site.out, site.in, encryption_.backward_wire()};
    const std::size_t width = protocol::tile_width(scheme_, shape.outputs, encryption_.tile_tokens);
    std::vector<std::size_t> tiles((route.tokens + width - 1) / width, width);
    if (!route.is_padded) tiles.back() -= tiles.size() * width - route.tokens;
    const bool retries = encryption_.checks_scale() && route.has_retries;
    if (retries) {
      const std::size_t tokens = protocol::retry_tokens(route.tokens);
      tiles.insert(tiles.end(), (tokens + width - 1) / width, std::min(tokens, width));
    }
    for (const std::size_t tokens : tiles) add_tile(shape, static_cast<std::uint32_t>(tokens), out);
    if (scheme_ == protocol::Scheme::scalar) return;  // it has neither checks nor hints
    add_exact_checks(shape, tiles, out);
    const auto [bytes, pieces] = hints_.streamed(index, direction);
    out.hints += bytes * (retries ? 2 : 1);
    out.frames += pieces * (retries ? 2 : 1);
  }

  void add_tile(const Shape& shape, std::uint32_t tokens, Pass& out) const {
    const protocol::ProductRequest request{
        {}, shape.inputs, tokens, bits(shape.wire.upload_bits), scheme_};
    const protocol::ProductReply reply{
        {}, shape.outputs, tokens, bits(shape.wire.download_bits), scheme_};
    out.products += Traffic{protocol::frame_bytes(request, request.body_bytes()),
                            protocol::frame_bytes(reply, reply.body_bytes())};
    ++out.frames;
  }

  static void add_exact_checks(const Shape& shape, const std::vector<std::size_t>& tiles,
                               Pass& out) {
    std::size_t columns = 0;
    for (std::size_t i = 1; i <= tiles.size(); ++i) {
      columns += crypto::sampled_tokens(tiles[i - 1]);
      if (i < tiles.size() && i % protocol::max_sampled_tiles != 0) continue;
      const std::size_t row = crypto::row_bytes(shape.wire.low_bits(), std::exchange(columns, 0));
      out.products += Traffic{protocol::frame_bytes(protocol::LowBitsRequest{}, shape.inputs * row),
                              protocol::frame_bytes(protocol::LowBitsReply{}, shape.outputs * row)};
      ++out.frames;
    }
  }

  std::uint8_t bits(unsigned packed) const {
    return scheme_ == protocol::Scheme::scalar ? protocol::scalar_bits
                                               : static_cast<std::uint8_t>(packed);
  }

  const EncryptionConfig& encryption_;
  std::size_t blocks_, first_adapted_;
  const std::vector<protocol::SiteEntry>& sites_;
  const HintTraffic& hints_;
  protocol::Scheme scheme_;
};

}  // namespace

Result<ServerTraffic> server_traffic(const FederationConfig& config,
                                     const model::ModelConfig& model_config,
                                     const HintStorage& storage) {
  const EncryptionConfig& encryption = config.encryption;
  ServerTraffic out;
  if (!encryption.uses_server()) return out;
  HIPPOCRYPT_TRY(const auto params, params_of(encryption));
  const auto sites = sites_of(model_config);
  HIPPOCRYPT_TRY_VOID(check_limits(sites));
  const HintTraffic hints{sites, params, storage.limit_bytes,
                          needed_at_site(config, model_config, storage)};
  const std::size_t blocks = config.layers_used(model_config->blocks),
                    skipped = skipped_blocks(config, model_config);
  const PassCounter counter{config, blocks, sites, hints};
  const bool by_layer = passes_by_layer(encryption);
  if (skipped > 0 && by_layer) {
    const Pass states = counter.count_by_layer(skipped, sent_state_tokens(config));
    out.preparation = states.both();
    out.preparation_hints = states.hints;
  } else if (skipped > 0) {
    const std::size_t tokens = step_room(config.training, encryption).pass_tokens;
    out.preparation = counter.count({0, skipped, tokens}).both() * hidden_state_passes(config);
  }
  const RunPasses passes = run_passes(config, model_config);
  for (const ModelPass& pass : passes.preparation)
    out.preparation += counter.count(pass).both() * pass.count;
  out.silent_steps = config.head_steps();
  out.evaluations = passes.evaluations;
  out.setup = hints.setup();
  out.kept_hint_bytes = hints.kept_bytes();
  HIPPOCRYPT_TRY(const std::size_t prefix, prefix_tokens_of(config));
  const Parts parts{config};
  if (const auto rows = parts.stored_rows(); rows && rows->passes_prefix && prefix > 0)
    out.preparation += counter.count({.end = blocks, .tokens = prefix, .is_padded = false}).both();
  if (!passes.step) return out;
  const Pass pass = counter.count(*passes.step);
  out.step = pass.both() * passes.step->count;
  out.step_hints = pass.hints * passes.step->count;
  out.step_frames = pass.frames * passes.step->count;
  out.evaluation = counter.count(passes.evaluation).both();
  if (prefix == 0) return out;
  const Pass frozen = counter.count({.end = skipped, .tokens = prefix, .is_padded = false});
  out.preparation += by_layer ? frozen.products : frozen.both();
  const Pass examples =
      counter.count({.first = skipped, .end = blocks, .tokens = prefix, .is_padded = false});
  if (parts.last_stage().skips_inputs) {
    out.preparation += examples.both();
    return out;
  }
  out.step += examples.both();
  out.step_hints += examples.hints;
  out.step_frames += examples.frames;
  out.evaluation += examples.both();
  return out;
}

Result<InferenceTraffic> inference_traffic(const FederationConfig& config,
                                           const model::ModelConfig& model_config,
                                           const BatchSizes& batches,
                                           std::optional<std::uint64_t> hint_cache) {
  if (!config.encryption.uses_server()) return InferenceTraffic{};
  HIPPOCRYPT_TRY(const auto params, params_of(config.encryption));
  const auto sites = sites_of(model_config);
  HIPPOCRYPT_TRY_VOID(check_limits(sites));
  const HintTraffic hints{sites, params, hint_cache, protocol::NeededProducts::forward_only(false)};
  const PassCounter counter{config, model_config->blocks, sites, hints};
  InferenceTraffic out{hints.setup(), {}};
  for (const auto& [tokens, count] : batches)
    out.products += counter
                        .count({.end = model_config->blocks,
                                .tokens = tokens,
                                .is_padded = false,
                                .has_retries = false})
                        .both() *
                    count;
  return out;
}

}  // namespace hippocrypt::federation
