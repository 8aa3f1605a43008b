#pragma once
// With the checked scale, a product may wrap around in a few tokens. They are sent again in a tile
// of constant size, under the scale that cannot wrap.
//
// Every unit has slots of its own, so one patient's tokens never decide over another's. A token
// for which its unit has no slot left gets a product of zero. Tokens are moved by products with
// zeros and ones, so that no branch and no index depends on which of them wrapped.

#include <cstdint>
#include <span>
#include <vector>

#include "base/matrix.hpp"

namespace hippocrypt::protocol {

/// Tokens of products, counted once for each product. Private: they stay at the hospital.
struct WrapCounts {
  std::uint64_t tokens = 0, wrapped = 0, dropped = 0;
};

class RetryTile {
 public:
  /// `wrapped` has 0 or 1 for every token, and must outlive the tile. `units` are the lengths of
  /// the units, which lie side by side from token 0; without any, all tokens share the slots.
  RetryTile(std::span<const std::uint8_t> wrapped, std::span<const std::size_t> units,
            std::size_t slots);

  /// The inputs to send: (features, slots).
  Matrix gather(ConstMatrixView x) const;
  /// Replaces the wrapped columns of y by those of `answer` (outputs, slots).
  void mend(ConstMatrixView answer, MatrixView y) const;
  void add_to(WrapCounts& counts) const;

 private:
  struct Share {
    std::size_t first_token = 0, first_slot = 0;
    Matrix choice;  ///< (slots, tokens) of one unit
  };
  void add_share(std::size_t first_token, std::size_t tokens, std::size_t first_slot,
                 std::size_t slots);

  std::span<const std::uint8_t> wrapped_;
  std::size_t slots_, mended_ = 0;
  std::vector<Share> shares_;
};

}  // namespace hippocrypt::protocol
