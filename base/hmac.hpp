#pragma once
// HMAC-SHA-256 (RFC 2104; OpenSSL): a pseudo-random function under a secret key.

#include <memory>

#include "base/secret.hpp"
#include "base/sha256.hpp"

struct evp_mac_ctx_st;  // NOLINT(readability-identifier-naming): OpenSSL's EVP_MAC_CTX

namespace hippocrypt {

/// Incremental, with the fields of Sha256.
class HmacSha256 {
 public:
  explicit HmacSha256(const SecretBytes& key);
  HmacSha256& add(ByteView bytes);
  HmacSha256& add_field(ByteView bytes);
  HmacSha256& add_field(std::string_view text) { return add_field(as_bytes(text)); }
  Hash256 finish();
  /// Begins another message under the same key, which is much faster than a new object.
  HmacSha256& restart();

 private:
  std::unique_ptr<evp_mac_ctx_st, void (*)(evp_mac_ctx_st*)> context_;  ///< Freeing wipes the key.
};

}  // namespace hippocrypt
