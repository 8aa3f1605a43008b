#pragma once
// How wide the tiles of a product are: it follows from shapes alone, so that traffic is known
// before anything is sent.

#include <cstddef>

#include "federation/protocol/core/messages.hpp"

namespace hippocrypt::protocol {

/// The tokens of a tile: `tile_tokens`, or, where an answer of `outputs` rows would not fit a
/// message, half as many as often as is needed. The packed scheme's always fits. Needs
/// tile_tokens of 1 or more.
std::size_t tile_width(Scheme scheme, std::size_t outputs, std::size_t tile_tokens);

/// With the checked scale, every product is followed by a retry of one token in so many.
inline constexpr std::size_t retry_stride = 64;
constexpr std::size_t retry_tokens(std::size_t tokens) {
  return (tokens + retry_stride - 1) / retry_stride;
}

}  // namespace hippocrypt::protocol
