#pragma once
// Words that a key decides (OpenSSL): random to everybody without the key.

#include <memory>

#include "base/random.hpp"
#include "base/secret.hpp"

struct evp_cipher_ctx_st;  // NOLINT(readability-identifier-naming): OpenSSL's EVP_CIPHER_CTX

namespace hippocrypt {

/// Produces the key stream of AES-256 in counter mode or of ChaCha20 (RFC 8439). The counter and
/// the nonce start at zero, so a key must serve one stream only. OpenSSL wipes its copy of the key.
class CipherStream {
 public:
  enum class Cipher : std::uint8_t { aes_256_ctr, chacha20 };
  static constexpr std::size_t key_bytes = 32, block_bytes = 16;

  explicit CipherStream(std::span<const std::uint8_t> key, Cipher cipher = Cipher::aes_256_ctr);
  /// Continues at a block of AES.
  void seek(std::uint64_t block);
  void fill(std::span<std::uint8_t> out);

 private:
  std::unique_ptr<evp_cipher_ctx_st, void (*)(evp_cipher_ctx_st*)> context_;
};

/// Words of ChaCha20 under one key from its start; the same key gives the same words.
class KeyedStream final : public RandomSource {
 public:
  explicit KeyedStream(const SecretBytes& key)
      : stream_{key.reveal(), CipherStream::Cipher::chacha20} {}
  KeyedStream(const KeyedStream&) = delete;
  KeyedStream& operator=(const KeyedStream&) = delete;
  void fill(std::span<std::uint8_t> out) override { stream_.fill(out); }

 private:
  CipherStream stream_;
};

}  // namespace hippocrypt
