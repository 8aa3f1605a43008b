#pragma once
// A fast stream of secret random bytes for one short task, keyed by a slower source.

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/keyed_stream.hpp"

namespace hippocrypt::crypto {

/// AES-256 in counter mode under a key of 32 bytes that `source` gives. Make one for each secret or
/// encryption and drop it: a stream that lived on through a fork or a restored snapshot would
/// repeat. The key schedule is wiped by OpenSSL when it dies.
class StreamRandom final : public RandomSource {
 public:
  static constexpr std::size_t key_bytes = CipherStream::key_bytes;

  explicit StreamRandom(RandomSource& source);
  /// `key` must be fresh: the counter starts at zero.
  explicit StreamRandom(std::span<const std::uint8_t, key_bytes> key) : stream_{key} {}
  StreamRandom(const StreamRandom&) = delete;
  StreamRandom& operator=(const StreamRandom&) = delete;

  void fill(std::span<std::uint8_t> out) override { stream_.fill(out); }

 private:
  CipherStream stream_;
};

}  // namespace hippocrypt::crypto
