#pragma once
// SHA-256 and HMAC-SHA-256 for millions of short messages. The results equal those of Sha256 and
// HmacSha256, which spend most of their time on allocations when a message is short.

#include <cstdint>
#include <memory>

#include "base/secret.hpp"
#include "base/sha256.hpp"

namespace hippocrypt {

Hash256 sha256_without_allocation(ByteView bytes);

/// Several threads may use one object at once.
class NumberHmac {
 public:
  /// The key has at most 64 bytes.
  explicit NumberHmac(const SecretBytes& key);
  NumberHmac(const NumberHmac&) = delete;
  NumberHmac& operator=(const NumberHmac&) = delete;
  ~NumberHmac();

  /// Returns the HMAC of the number's eight bytes, the lowest first.
  Hash256 of(std::uint64_t number) const;

 private:
  struct KeyedStates;
  std::unique_ptr<KeyedStates> states_;
};

}  // namespace hippocrypt
