#include "model/core/int16_rows.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "base/wide_loops.hpp"

namespace hippocrypt::model {
namespace {

/// Compares the bits, so that the result is not finite if any value is not.
float largest_magnitude_of(std::span<const float> values) {
  std::int32_t most = 0;
  for (const float value : values)
    most = std::max(most, std::bit_cast<std::int32_t>(value) & INT32_MAX);
  return std::bit_cast<float>(most);
}

/// Returns the scale.
float round_to_int16(std::span<const float> from, std::span<std::int16_t> to) {
  constexpr float steps = 32'000, least_magnitude = 1e-20F;
  const float largest = largest_magnitude_of(from);
  if (!std::isfinite(largest)) {
    std::ranges::fill(to, std::int16_t{0});
    return std::numeric_limits<float>::quiet_NaN();
  }
  const float scale = std::max(largest, least_magnitude) / steps, inverse = 1 / scale;
  for (std::size_t i = 0; i < from.size(); ++i)
    to[i] = static_cast<std::int16_t>(from[i] * inverse + std::copysign(0.5F, from[i]));
  return scale;
}

}  // namespace

Int16Rows::Int16Rows(ConstMatrixView from) : Int16Rows{from.rows(), from.cols()} {
  with_wide_vectors(from.cols(), [&] {
    for (std::size_t r = 0; r < from.rows(); ++r) {
      const float scale = round_to_int16(from.row(r), values_.row(r).subspan(scale_columns));
      std::memcpy(values_.row(r).data(), &scale, sizeof scale);
    }
  });
}

void Int16Rows::widen(std::size_t row, std::span<float> to) const {
  HIPPOCRYPT_CHECK(scale_columns + to.size() <= values_.cols());
  float scale = 0;
  std::memcpy(&scale, values_.row(row).data(), sizeof scale);
  const std::int16_t* const from = values_.row(row).data() + scale_columns;
  with_wide_vectors(to.size(), [&] {
    for (std::size_t i = 0; i < to.size(); ++i) to[i] = scale * static_cast<float>(from[i]);
  });
}

}  // namespace hippocrypt::model
