#include "federation/protocol/server/setup_sources.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace hippocrypt::protocol {
namespace {

static_assert(block_groups == model::linear_group_count);

std::string describe(model::LinearSite site) {
  return "layer " + std::to_string(site.block) + ", " + model::to_string(site.group);
}

}  // namespace

Result<std::vector<SiteEntry>> served_sites(const model::ModelConfig& config,
                                            model::OfferedSites offered, BlockRange blocks) {
  const BlockRange range = blocks.within(config->blocks);
  if (range.count() == 0 || (blocks.last != BlockRange{}.last && blocks.last >= config->blocks)) {
    return Error{Errc::out_of_range, describe(blocks) + " cannot be served: the model has " +
                                         describe(BlockRange{}.within(config->blocks))};
  }
  const std::vector<model::LinearSite> sites =
      model::linear_sites(range.first, range.count(),
                          {.composed = offered.composed && range.count() == config->blocks});
  if (sites.size() > max_sites) {
    const std::size_t a_block = (sites.size() + 1) / range.count();
    return Error{Errc::limit_exceeded, "a model may have at most " +
                                           std::to_string(max_sites / a_block) + " layers, not " +
                                           std::to_string(config->blocks)};
  }
  std::vector<SiteEntry> table;
  for (const model::LinearSite site : sites) {
    const std::size_t out = config.out_features(site.group), in = config.in_features(site.group);
    if (out > max_features || in > max_features) {
      return Error{Errc::limit_exceeded, describe(site) + " is larger than " +
                                             std::to_string(max_features) +
                                             " features, the most that a message can carry"};
    }
    SiteEntry& entry = table.emplace_back();
    entry.block = site.block;
    entry.group = static_cast<std::uint8_t>(site.group);
    entry.out = static_cast<std::uint32_t>(out);
    entry.in = static_cast<std::uint32_t>(in);
  }
  return table;
}

Result<model::QuantizedView> read_site(const model::FrozenWeights& weights,
                                       const SiteEntry& entry) {
  const model::LinearSite site{entry.block, static_cast<model::LinearGroup>(entry.group)};
  HIPPOCRYPT_TRY(model::QuantizedView matrix, weights.read(site));
  if (matrix.rows == entry.out && matrix.cols == entry.in) return matrix;
  return Error{Errc::mismatch, describe(site) + " is " + std::to_string(matrix.rows) + " by " +
                                   std::to_string(matrix.cols) + ", but the configuration says " +
                                   std::to_string(entry.out) + " by " + std::to_string(entry.in)};
}

ProductMatrix::ProductMatrix(model::QuantizedView weights, Direction direction)
    : weights_{std::move(weights)} {
  if (direction == Direction::forward) return;
  transpose_.resize(weights_.values.size());
  const std::size_t rows = weights_.rows, cols = weights_.cols;
  const std::int8_t* const from = weights_.values.data();
  std::int8_t* const to = transpose_.data();
  constexpr std::size_t block = 8;  // So many rows stay in the first-level cache at any stride.
  for (std::size_t first = 0; first < rows; first += block) {
    const std::size_t end = std::min(rows, first + block);
    for (std::size_t c = 0; c < cols; ++c) {
      for (std::size_t r = first; r < end; ++r) to[c * rows + r] = from[r * cols + c];
    }
  }
}

crypto::Int8MatrixView ProductMatrix::view() const {
  if (transpose_.empty()) return {weights_.values, weights_.rows, weights_.cols};
  return {transpose_, weights_.cols, weights_.rows};
}

Result<crypto::LanePolys> compute_site_hints(const model::FrozenWeights& weights,
                                             model::LinearSite site, Direction direction,
                                             crypto::LanePolysView masks, int threads) {
  HIPPOCRYPT_TRY(model::QuantizedView matrix, weights.read(site));
  return crypto::compute_hints(ProductMatrix{std::move(matrix), direction}.view(), masks, threads);
}

}  // namespace hippocrypt::protocol
