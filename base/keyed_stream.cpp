#include "base/keyed_stream.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

CipherStream::CipherStream(std::span<const std::uint8_t> key, Cipher cipher)
    : context_{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free} {
  HIPPOCRYPT_CHECK(key.size() == key_bytes && context_ != nullptr);
  static const EVP_CIPHER* const aes = EVP_CIPHER_fetch(nullptr, "AES-256-CTR", nullptr);
  const EVP_CIPHER* kind = cipher == Cipher::chacha20 ? EVP_chacha20() : aes;
  const std::array<std::uint8_t, block_bytes> zero{};
  HIPPOCRYPT_CHECK(EVP_EncryptInit_ex(context_.get(), kind, nullptr, key.data(), zero.data()) == 1);
}

void CipherStream::seek(std::uint64_t block) {
  std::array<std::uint8_t, block_bytes> counter{};  // big-endian, as CTR mode counts
  for (std::size_t i = counter.size(); block != 0; block >>= 8) {
    counter[--i] = static_cast<std::uint8_t>(block);
  }
  HIPPOCRYPT_CHECK(EVP_EncryptInit_ex(context_.get(), nullptr, nullptr, nullptr, counter.data()) ==
                   1);
}

void CipherStream::fill(std::span<std::uint8_t> out) {
  static constexpr std::array<std::uint8_t, 4096> zeros{};  // stays in the first-level cache
  while (!out.empty()) {
    const std::size_t size = std::min(out.size(), zeros.size());
    int written = 0;
    HIPPOCRYPT_CHECK(EVP_EncryptUpdate(context_.get(), out.data(), &written, zeros.data(),
                                       static_cast<int>(size)) == 1);
    HIPPOCRYPT_CHECK(static_cast<std::size_t>(written) == size);
    out = out.subspan(size);
  }
}

}  // namespace hippocrypt
