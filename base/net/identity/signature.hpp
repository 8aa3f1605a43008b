#pragma once
// Signs files with the key of a certificate or of a request, and compares such keys.

#include "base/net/identity/x509.hpp"

namespace hippocrypt::net {

/// `message` must not be valid DER or TLS, which the same key signs. Errors: unsupported (the key).
Result<Bytes> sign_message(evp_pkey_st& key, ByteView message);
bool verify_message(evp_pkey_st& key, ByteView message, ByteView signature);

/// Returns the public key of a certificate in DER or PEM. Errors: malformed.
Result<KeyPointer> certified_key(ByteView certificate);
/// Returns whether `certificate` is well formed and is for `key`.
bool certifies(ByteView certificate, const evp_pkey_st& key);

/// Returns the number of entries of a revocation list, which only grows. Errors: malformed.
Result<int> revoked_count(ByteView list);

}  // namespace hippocrypt::net
