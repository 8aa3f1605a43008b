#include "federation/protocol/client/check_key.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "base/byte_reader.hpp"
#include "base/parallel.hpp"
#include "crypto/client/hint_check.hpp"
#include "crypto/core/prng.hpp"

namespace hippocrypt::protocol {
namespace {

Status draw_entry(const model::FrozenWeights& frozen, bool with_backward, RandomSource& random,
                  CheckKey::Entry& entry) {
  HIPPOCRYPT_TRY(const model::QuantizedView weights, frozen.read(entry.site));
  const auto draw = [&](Transpose transpose) {
    return crypto::CheckVectors::draw(weights.values, weights.rows, transpose, random);
  };
  const model::LargestNorms norms = largest_norms(weights);
  entry.row_scales = sha256(raw_bytes(weights.row_scale));
  entry.forward = {{norms.row_l2, norms.row_l1}, draw(Transpose::no)};
  if (model::is_composed(entry.site.group)) return {};
  entry.backward.bounds = {norms.column_l2, norms.column_l1};
  if (with_backward) entry.backward.vectors = draw(Transpose::yes);
  return {};
}

bool hints_fit(const CheckKey::Product& own, const ServerSetup& setup, const TileKind& kind) {
  const SiteProduct& stated = setup.product(kind);
  if (!stated.has_hints()) return true;         // they are checked whenever they are streamed
  if (own.vectors.outputs() == 0) return true;  // The product is never asked for.
  crypto::HintCheck check{own.vectors, setup.masks(kind)};
  check.add(stated.hints);
  release_mapped_pages(raw_bytes(stated.hints.words()));
  return check.passes();
}

}  // namespace

CheckKey CheckKey::empty(std::size_t blocks, model::OfferedSites offered) {
  CheckKey key;
  for (const model::LinearSite site : model::linear_sites(0, blocks, offered)) {
    key.entries.emplace_back().site = site;
  }
  return key;
}

Result<CheckKey> CheckKey::draw(const model::FrozenWeights& weights, std::size_t blocks,
                                RandomSource& random, std::size_t threads, bool with_backward,
                                const WorkObserver& observer) {
  CheckKey key = empty(blocks, weights.offered);
  const std::size_t count = key.entries.size(), at_once = model::linear_group_count * threads;
  std::deque<crypto::StreamRandom> streams;
  while (streams.size() < count) streams.emplace_back(random);
  WorkMeter meter{observer, "drawing the key that checks the blind server",
                  static_cast<double>(count)};
  for (std::size_t first = 0; first < count; first += at_once) {
    std::vector<Status> drawn(std::min(at_once, count - first));
    run_pieces(drawn.size(), threads, [&](std::size_t i, std::size_t) {
      drawn[i] = draw_entry(weights, with_backward, streams[first + i], key.entries[first + i]);
    });
    for (const Status& status : drawn) HIPPOCRYPT_TRY_VOID(status);
    HIPPOCRYPT_TRY_VOID(meter.advance(static_cast<double>(drawn.size())));
  }
  return key;
}

bool CheckKey::contains(model::LinearSite site) const {
  return std::any_of(entries.begin(), entries.end(),
                     [&](const Entry& entry) { return entry.site == site; });
}

const CheckKey::Product& CheckKey::product(const TileKind& kind) const {
  const auto found = std::find_if(entries.begin(), entries.end(),
                                  [&](const Entry& entry) { return entry.site == kind.site; });
  HIPPOCRYPT_CHECK(found != entries.end());
  const Product& own = kind.direction == Direction::forward ? found->forward : found->backward;
  HIPPOCRYPT_CHECK(own.vectors.outputs() > 0, "the key was drawn without this product");
  return own;
}

Status CheckKey::check(const ServerSetup& setup, const ProductTransport& transport) const {
  for (const Entry& own : entries) {
    if (!setup.contains(own.site)) continue;  // the server does not offer it
    const ServerSite& stated = setup.at(own.site);
    if (sha256(raw_bytes(stated.row_scale)) != own.row_scales) {
      return caught_server(transport, own.site, "wrong row scales");
    }
    if (stated.forward.bounds != own.forward.bounds ||
        stated.backward.bounds != own.backward.bounds) {
      return caught_server(transport, own.site, "wrong row norms");
    }
    // The masks of the backward product also serve the forward one.
    if (!hints_fit(own.backward, setup, {own.site, Direction::backward}) ||
        !hints_fit(own.forward, setup, {own.site, Direction::forward})) {
      return caught_server(transport, own.site, "wrong hints");
    }
  }
  return {};
}

Error caught_server(const ProductTransport& transport, model::LinearSite site,
                    std::string_view what) {
  return {Errc::tampered,
          fmt::format("{} sent {} for {} of layer {}; it is faulty or dishonest, so do not use it "
                      "again until its operator has found the cause",
                      transport.server_name(site.block), what, model::to_string(site.group),
                      site.block)};
}

}  // namespace hippocrypt::protocol
