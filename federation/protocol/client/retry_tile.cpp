#include "federation/protocol/client/retry_tile.hpp"

#include <algorithm>
#include <numeric>

#include "base/gemm/gemm.hpp"
#include "federation/protocol/core/tile_size.hpp"

namespace hippocrypt::protocol {

RetryTile::RetryTile(std::span<const std::uint8_t> wrapped, std::span<const std::size_t> units,
                     std::size_t slots)
    : wrapped_{wrapped}, slots_{slots} {
  if (units.empty()) add_share(0, wrapped.size(), 0, slots);
  std::size_t token = 0, slot = 0;
  for (const std::size_t length : units) {
    add_share(token, length, slot, length / retry_stride);
    token += length;
    slot += length / retry_stride;
  }
}

void RetryTile::add_share(std::size_t first_token, std::size_t tokens, std::size_t first_slot,
                          std::size_t slots) {
  HIPPOCRYPT_CHECK(first_token + tokens <= wrapped_.size() && first_slot + slots <= slots_);
  if (slots == 0 || tokens == 0) return;
  Matrix choice{slots, tokens};
  std::size_t before = 0;
  for (std::size_t t = 0; t < tokens; ++t) {
    const std::uint8_t wrapped = wrapped_[first_token + t];
    for (std::size_t s = 0; s < slots; ++s) {
      choice(s, t) = static_cast<float>(wrapped & static_cast<std::uint8_t>(before == s));
    }
    before += wrapped;
  }
  mended_ += std::min(before, slots);
  shares_.push_back({first_token, first_slot, std::move(choice)});
}

Matrix RetryTile::gather(ConstMatrixView x) const {
  Matrix inputs{x.rows(), slots_};
  for (const auto& [token, slot, choice] : shares_) {
    gemm<float>(Transpose::no, x.columns(token, choice.cols()), Transpose::yes, choice,
                inputs.view().columns(slot, choice.rows()));
  }
  return inputs;
}

void RetryTile::mend(ConstMatrixView answer, MatrixView y) const {
  for (std::size_t r = 0; r < y.rows(); ++r) {
    float* const row = y.row(r).data();
    for (std::size_t t = 0; t < y.cols(); ++t) row[t] *= static_cast<float>(1 - wrapped_[t]);
  }
  for (const auto& [token, slot, choice] : shares_) {
    gemm<float>(Transpose::no, answer.columns(slot, choice.rows()), Transpose::no, choice,
                y.columns(token, choice.cols()), true);
  }
}

void RetryTile::add_to(WrapCounts& counts) const {
  const std::size_t wrapped = std::accumulate(wrapped_.begin(), wrapped_.end(), std::size_t{0});
  counts.tokens += wrapped_.size();
  counts.wrapped += wrapped;
  counts.dropped += wrapped - mended_;
}

}  // namespace hippocrypt::protocol
