#pragma once
// Secrets that two hospitals share: X25519 (RFC 7748; OpenSSL). Pairs live for one attempt.

#include <array>
#include <memory>

#include "base/bytes.hpp"
#include "base/secret.hpp"
#include "hippocrypt/result.hpp"

struct evp_pkey_st;

namespace hippocrypt::federation::secagg {

/// OpenSSL's EVP_PKEY, with the function that wipes and frees it.
using OpenSslKey = std::unique_ptr<evp_pkey_st, void (*)(evp_pkey_st*)>;
using PublicKey = std::array<std::uint8_t, 32>;

/// A private key and its public key; move-only, wiped by OpenSSL when it dies.
class KeyPair {
 public:
  /// The pair whose private key is these 32 bytes.
  static KeyPair of(const SecretBytes& private_key);

  const PublicKey& public_key() const { return public_key_; }
  /// 32 bytes that only the two owners can compute; a key for HKDF, not one to use as it is.
  /// Errors: tampered (`other` is of low order: the result would be known to everybody).
  Result<SecretBytes> agree(const PublicKey& other) const;

 private:
  explicit KeyPair(OpenSslKey key);
  OpenSslKey key_;
  PublicKey public_key_{};
};

}  // namespace hippocrypt::federation::secagg
