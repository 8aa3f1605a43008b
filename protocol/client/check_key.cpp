#include "protocol/client/check_key.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>

#include "base/byte_reader.hpp"
#include "base/parallel.hpp"
#include "crypto/client/hint_check.hpp"
#include "crypto/core/prng.hpp"

namespace hippocrypt::protocol {
namespace {

/// Of the rows of W or Wᵀ.
crypto::RowNormBounds largest_norms(const model::QuantizedMatrix& weights, Transpose transpose) {
  const bool of_rows = transpose == Transpose::no;
  std::vector<std::int64_t> squares(of_rows ? weights.rows : weights.cols), sums(squares.size());
  for (std::size_t r = 0; r < weights.rows; ++r) {
    for (std::size_t c = 0; c < weights.cols; ++c) {
      const std::int64_t size = std::abs(weights.values[r * weights.cols + c]);
      squares[of_rows ? r : c] += size * size;
      sums[of_rows ? r : c] += size;
    }
  }
  return {std::sqrt(static_cast<double>(*std::max_element(squares.begin(), squares.end()))),
          static_cast<double>(*std::max_element(sums.begin(), sums.end()))};
}

Status draw_entry(const Matrix& exact, RandomSource& random, CheckKey::Entry& entry) {
  HIPPOCRYPT_TRY(const model::QuantizedMatrix weights, model::quantize_rows(exact));
  const auto draw = [&](Transpose transpose) -> CheckKey::Product {
    return {largest_norms(weights, transpose),
            crypto::CheckVectors::draw(weights.values, weights.rows, transpose, random)};
  };
  entry.row_scales = sha256(raw_bytes(weights.row_scale));
  entry.forward = draw(Transpose::no);
  if (model::is_of_block(entry.site.group)) entry.backward = draw(Transpose::yes);
  return {};
}

bool hints_fit(const CheckKey::Product& own, const SiteProduct& stated,
               crypto::LanePolysView masks) {
  if (!stated.has_hints()) return true;  // they are checked whenever they are streamed
  crypto::HintCheck check{own.vectors, masks};
  check.add(stated.hints);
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

Result<CheckKey> CheckKey::draw(const model::BaseWeights& base, const Matrix& head,
                                RandomSource& random, std::size_t threads) {
  CheckKey key = empty(base.blocks.size(), {!base.composed.empty(), head.size() != 0});
  std::deque<crypto::StreamRandom> streams;
  while (streams.size() < key.entries.size()) streams.emplace_back(random);
  std::vector<Status> drawn(key.entries.size());
  run_pieces(key.entries.size(), threads, [&](std::size_t i, std::size_t) {
    const model::LinearSite site = key.entries[i].site;
    drawn[i] =
        draw_entry(site == model::head_site ? head : base.at(site), streams[i], key.entries[i]);
  });
  for (const Status& status : drawn) HIPPOCRYPT_TRY_VOID(status);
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
  return kind.direction == Direction::forward ? found->forward : found->backward;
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
    if (!hints_fit(own.forward, stated.forward, setup.masks(own.site)) ||
        !hints_fit(own.backward, stated.backward, setup.masks(own.site))) {
      return caught_server(transport, own.site, "wrong hints");
    }
  }
  return {};
}

Error caught_server(const ProductTransport& transport, model::LinearSite site,
                    std::string_view what) {
  const std::string matrix =
      site == model::head_site
          ? "the output head"
          : fmt::format("{} of layer {}", model::to_string(site.group), site.block);
  return {Errc::tampered,
          fmt::format("{} sent {} for {}; it is faulty or dishonest, so do not use it again until "
                      "its operator has found the cause",
                      transport.server_name(site.block), what, matrix)};
}

}  // namespace hippocrypt::protocol
