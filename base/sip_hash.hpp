#pragma once
// SipHash-2-4 (OpenSSL): a pseudo-random function under a secret key, for many short inputs.

#include <cstdint>
#include <memory>

#include "base/bytes.hpp"

struct evp_mac_ctx_st;  // NOLINT(readability-identifier-naming): OpenSSL's EVP_MAC_CTX

namespace hippocrypt {

class SipHash {
 public:
  static constexpr std::size_t key_bytes = 16;

  /// Uses the first key_bytes of `key`.
  explicit SipHash(ByteView key);
  std::uint64_t of(ByteView bytes);

 private:
  std::unique_ptr<evp_mac_ctx_st, void (*)(evp_mac_ctx_st*)> context_;
};

}  // namespace hippocrypt
