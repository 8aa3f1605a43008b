#pragma once
// Detects damage to gigabytes of stored hints at the speed of memory, where SHA-256 takes seconds
// for each. It is Fletcher's sum over 64-bit words, and no defence against an attacker.

#include <array>
#include <cstdint>

#include "base/bytes.hpp"

namespace hippocrypt::protocol {

using Checksum = std::array<std::uint64_t, 2>;

/// The size of `bytes` must be a multiple of eight. Their mapped pages are released afterwards.
Checksum checksum_of(ByteView bytes);

}  // namespace hippocrypt::protocol
