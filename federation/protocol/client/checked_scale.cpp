// EncryptedOracle's checked scale: it is larger than the guaranteed one by a gain for each product,
// which a pass over public tokens determines (docs/explanation/encryption.md).

#include <algorithm>
#include <cmath>
#include <utility>

#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/core/tile_size.hpp"

namespace hippocrypt::protocol {
namespace {

/// Real text reaches further than the tokens of the calibration.
constexpr double gain_margin = 1.25;
/// A product of a random input has room for at least so many standard deviations.
constexpr double least_deviations = 8;

/// The largest |M_i·x_t| / ‖x_t‖ of the int8 matrix M. The rows of y carry `row_scale`, if any.
double largest_reach(ConstMatrixView x, ConstMatrixView y, std::span<const float> row_scale) {
  std::vector<double> squares(x.cols()), peaks(x.cols());
  for (std::size_t r = 0; r < x.rows(); ++r) {
    for (std::size_t t = 0; t < x.cols(); ++t) squares[t] += std::pow(x(r, t), 2);
  }
  for (std::size_t r = 0; r < y.rows(); ++r) {
    const float scale = row_scale.empty() ? 1 : row_scale[r];
    for (std::size_t t = 0; scale > 0 && t < y.cols(); ++t) {
      peaks[t] = std::max(peaks[t], static_cast<double>(std::abs(y(r, t)) / scale));
    }
  }
  double reach = 0;
  for (std::size_t t = 0; t < x.cols(); ++t) {
    if (squares[t] > 0) reach = std::max(reach, peaks[t] / std::sqrt(squares[t]));
  }
  return reach;
}

std::size_t gain_index(const TileKind& kind) {
  const std::size_t site =
      kind.site.block * model::linear_group_count + static_cast<std::size_t>(kind.site.group);
  return 2 * site + static_cast<std::size_t>(kind.direction);
}

}  // namespace

Status EncryptedOracle::calibrate(const std::function<Status()>& work) {
  if (!spot_checks_) {
    return Error{Errc::unsupported,
                 "encryption.scale = \"checked\" needs a check key; make this hospital's part "
                 "again (hippocrypt model client-part)"};
  }
  gains_.assign(2 * model::linear_group_count * setup_->config()->blocks, 1);
  const std::size_t capacity = std::exchange(options_.capacity_tokens, 0);
  is_calibrating_ = true;
  Status status = run_whole(work);
  is_calibrating_ = false;
  options_.capacity_tokens = capacity;
  return status;
}

Result<Matrix> EncryptedOracle::scaled_product(const TileKind& kind, ConstMatrixView x) {
  if (gains_.empty() || model::is_composed(kind.site.group)) return product(kind, x);
  if (!is_calibrating_) return checked_product(kind, x);
  HIPPOCRYPT_TRY(Matrix y, product(kind, x));
  const double reach = gain_margin * largest_reach(x, y, decryption(kind).row_scale);
  const double most = std::sqrt(static_cast<double>(x.rows())) / least_deviations;
  const double safe = reach > 0 ? setup_->product(kind).bounds.max_l2 / reach : 1;
  gains_[gain_index(kind)] = std::max(1.0, std::min(most, safe));
  return y;
}

Result<Matrix> EncryptedOracle::checked_product(const TileKind& kind, ConstMatrixView x) {
  const std::size_t capacity = options_.capacity_tokens, width = options_.tile_tokens;
  const std::size_t tokens = covered_tokens(x.cols());
  wrapped_.assign(tokens + width, 0);
  gain_ = gains_[gain_index(kind)];
  Result<Matrix> y = product(kind, x);
  gain_ = 1;
  if (!y) return y;

  const RetryTile retry{std::span{wrapped_}.first(x.cols()), units_, retry_tokens(tokens)};
  options_.capacity_tokens = retry_tokens(tokens);
  options_.tile_tokens = std::min(width, options_.capacity_tokens);
  Result<Matrix> again = product(kind, retry.gather(x));
  options_.capacity_tokens = capacity;
  options_.tile_tokens = width;
  if (!again) return again;
  retry.mend(*again, y->view());
  retry.add_to(wraps_);
  return y;
}

}  // namespace hippocrypt::protocol
