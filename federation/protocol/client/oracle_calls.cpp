// What EncryptedOracle does before and after the tiles of a product: it looks at the input, and
// decides when an error shows.

#include <algorithm>
#include <limits>
#include <utility>

#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/client/oracle_rows.hpp"

namespace hippocrypt::protocol {

Status EncryptedOracle::check_input(model::LinearSite site, std::size_t rows_wanted,
                                    ConstMatrixView x) const {
  if (x.rows() != rows_wanted) {
    return Error{Errc::mismatch, std::string{model::to_string(site.group)} + " takes " +
                                     std::to_string(rows_wanted) + " features, not " +
                                     std::to_string(x.rows())};
  }
  if (options_.capacity_tokens == 0 && x.cols() == 0) {
    return Error{Errc::out_of_range, "there are no tokens to send"};
  }
  if (options_.capacity_tokens != 0 && x.cols() > options_.capacity_tokens) {
    return Error{Errc::out_of_range, std::to_string(x.cols()) +
                                         " tokens do not fit the configured capacity of " +
                                         std::to_string(options_.capacity_tokens)};
  }
  return {};
}

Result<Matrix> EncryptedOracle::forward(model::LinearSite site, ConstMatrixView x) {
  return call_product({site, Direction::forward}, x);
}

Result<Matrix> EncryptedOracle::backward(model::LinearSite site, ConstMatrixView dy) {
  return call_product({site, Direction::backward}, dy);
}

Result<Matrix> EncryptedOracle::call_product(const TileKind& kind, ConstMatrixView x) {
  HIPPOCRYPT_TRY_VOID(verdict_);
  if (!setup_->contains(kind.site))
    return Error{Errc::out_of_range, "the model has no layer " + std::to_string(kind.site.block)};
  HIPPOCRYPT_TRY_VOID(check_input(kind.site, setup_->product(kind).inputs, x));
  std::span<const float> scale;
  if (kind.direction == Direction::backward) scale = setup_->at(kind.site).row_scale;
  const float limit = is_whole_ ? FiniteInput::safe_limit : std::numeric_limits<float>::infinity();
  const FiniteInput input{x, scale, options_.threads, limit};
  if (!is_whole_) HIPPOCRYPT_TRY_VOID(input.check());
  if (spot_checks_) spot_checks_->begin(has_fixed_capacity() || is_calibrating_);
  Result<Matrix> y = scaled_product(kind, input.values);
  if (y) input.mark(y->view(), options_.threads);
  Status status = y ? Status{} : y.error();
  if (status && spot_checks_) status = spot_checks_->ask();
  if (status && listener_)
    status = listener_(static_cast<double>(x.rows() * setup_->product(kind).outputs));
  if (!status || !is_whole_) HIPPOCRYPT_TRY_VOID(conclude(std::move(status)));
  return y;
}

Status EncryptedOracle::run_whole(const std::function<Status()>& work) {
  HIPPOCRYPT_CHECK(!is_whole_);
  is_whole_ = true;
  Status status = conclude(work());
  is_whole_ = false;
  units_.clear();
  return status;
}

/// Waits for the open exact check. A lie counts before any other error, and for good.
Status EncryptedOracle::conclude(Status status) {
  Status settled = spot_checks_ ? spot_checks_->settle() : Status{};
  for (const Status* each : {&settled, &status}) {
    if (verdict_ && !*each && each->error().code == Errc::tampered) verdict_ = *each;
  }
  if (!verdict_) return verdict_;
  return status ? settled : status;
}

}  // namespace hippocrypt::protocol
