#include "model/core/frozen_weights.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "model/core/model_fingerprint.hpp"

namespace hippocrypt::model {

FrozenWeights FrozenWeights::of(const ModelConfig& config, BaseWeights base) {
  FrozenWeights frozen{model_fingerprint(config, base), {!base.composed.empty()}, {}};
  frozen.read = [blocks = config->blocks, kept = std::make_shared<const BaseWeights>(std::move(
                                              base))](LinearSite site) -> Result<QuantizedView> {
    if (kept->blocks.size() != blocks) {
      return Error{Errc::mismatch, "the weights have " + std::to_string(kept->blocks.size()) +
                                       " layers, but the configuration says " +
                                       std::to_string(blocks)};
    }
    HIPPOCRYPT_TRY(QuantizedMatrix rounded, quantize_rows(kept->at(site)));
    return QuantizedView::of(std::move(rounded));
  };
  return frozen;
}

LargestNorms largest_norms(const QuantizedView& matrix) {
  constexpr std::size_t most_terms = std::size_t{1} << 18;  // 2^18·127² < 2^32
  // The sums of longer columns would wrap, but no blind server takes such a matrix.
  std::vector<std::uint32_t> column_squares(matrix.cols), column_sums(matrix.cols);
  std::uint64_t most_squares = 0, most_sum = 0;
  for (std::size_t r = 0; r < matrix.rows; ++r) {
    const std::int8_t* const row = &matrix.values[r * matrix.cols];
    std::uint64_t row_squares = 0, row_sum = 0;
    for (std::size_t first = 0; first < matrix.cols; first += most_terms) {
      const std::size_t end = std::min(matrix.cols, first + most_terms);
      std::uint32_t squares = 0, sum = 0;
      for (std::size_t c = first; c < end; ++c) {
        const auto size = static_cast<std::uint16_t>(std::abs(row[c]));
        const auto square = static_cast<std::uint16_t>(size * size);
        squares += square;
        sum += size;
        column_squares[c] += square;
        column_sums[c] += size;
      }
      row_squares += squares;
      row_sum += sum;
    }
    most_squares = std::max(most_squares, row_squares);
    most_sum = std::max(most_sum, row_sum);
  }
  return {std::sqrt(static_cast<double>(most_squares)), static_cast<double>(most_sum),
          std::sqrt(static_cast<double>(std::ranges::max(column_squares))),
          static_cast<double>(std::ranges::max(column_sums))};
}

}  // namespace hippocrypt::model
