#pragma once
// Says which products a command asks a blind server for, so that only their hints are made ahead.
// Any other product still works, but its hints are made when it is first used.

#include <cstdint>

#include "federation/protocol/core/messages.hpp"

namespace hippocrypt::protocol {

struct NeededProducts {
  std::uint32_t layers = UINT32_MAX;  ///< The layers from this one on are not needed.
  std::uint32_t first_backward = 0;   ///< The layers below this one are needed only forward.
  bool composed = true;
  /// The layers below this one are passed once, so a hospital need not store their hints.
  std::uint32_t first_stored = 0;

  static NeededProducts forward_only(bool composed) { return {UINT32_MAX, UINT32_MAX, composed}; }

  bool is_stored(std::uint32_t block) const { return block >= first_stored; }
  bool has_backward() const { return first_backward < layers; }
  bool has(std::uint32_t block, std::uint8_t group, Direction direction) const {
    if (block >= layers || (group >= block_groups && !composed)) return false;
    return direction == Direction::forward || (group < block_groups && block >= first_backward);
  }
};

}  // namespace hippocrypt::protocol
