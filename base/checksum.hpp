#pragma once
// Detects damage to gigabytes of cached data at the speed of memory, where SHA-256 takes seconds
// for each. It is Fletcher's sum over 64-bit words, and no defence against an attacker.

#include <array>
#include <cstdint>

#include "base/bytes.hpp"

namespace hippocrypt {

using Checksum = std::array<std::uint64_t, 2>;

/// Takes bytes in pieces of any size. A last, partial word is filled with zeros.
class ChecksumBuilder {
 public:
  void add(ByteView bytes);
  Checksum finish() const;

 private:
  void add_words(ByteView bytes);

  Checksum sums_{1, 0};
  Bytes partial_;
};

/// Mapped pages are released as they have been read.
Checksum checksum_of(ByteView bytes);

}  // namespace hippocrypt
