#pragma once
// Encrypts and authenticates a message in place (OpenSSL).

#include "base/bytes.hpp"

namespace hippocrypt {

/// Holds what seals or opens one message. A key and a nonce must never seal two.
struct Aead {
  enum class Cipher : std::uint8_t { aes_256_gcm, chacha20_poly1305 };
  using Tag = std::array<std::uint8_t, 16>;

  Cipher cipher;
  ByteView key, nonce;       ///< 32 and 12 bytes
  ByteView associated = {};  ///< authenticated, but not encrypted

  Tag seal(std::span<std::uint8_t> content) const;
  /// Returns false if anything was changed; `content` must not be used then.
  [[nodiscard]] bool open(std::span<std::uint8_t> content, ByteView tag) const;
};

}  // namespace hippocrypt
