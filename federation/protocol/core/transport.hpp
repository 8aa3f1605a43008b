#pragma once
// Bytes in, bytes out. EncryptedOracle does not know whether the server is a thread or a continent
// away.

#include <cstdint>
#include <string>

#include "base/shared_bytes.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::protocol {

/// A retry sends the same bytes again; nothing is encrypted twice under one secret.
class ProductTransport {
 public:
  virtual ~ProductTransport() = default;
  /// One request, one reply; blocks. Several threads may call it at once. Errors: unavailable,
  /// deadline, cancelled.
  virtual Result<SharedBytes> exchange(SharedBytes request) = 0;
  /// What messages call the server that holds a block.
  virtual std::string server_name(std::uint32_t /*block*/) const { return "the blind server"; }
  /// Grows whenever a connection to a server is made.
  virtual std::uint64_t connections() const { return 0; }
};

}  // namespace hippocrypt::protocol
