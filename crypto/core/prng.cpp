#include "crypto/core/prng.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>

#include "base/secret.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::crypto {
namespace {

SecretBytes draw_key(RandomSource& source) {
  SecretBytes key{StreamRandom::key_bytes};
  source.fill(key.reveal());
  return key;
}

}  // namespace

StreamRandom::StreamRandom(RandomSource& source)
    : StreamRandom{draw_key(source).reveal().first<key_bytes>()} {}

AesStream::AesStream(std::span<const std::uint8_t, key_bytes> key)
    : context_{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free} {
  HIPPOCRYPT_CHECK(context_ != nullptr);
  const std::array<std::uint8_t, block_bytes> counter{};
  HIPPOCRYPT_CHECK(EVP_EncryptInit_ex(context_.get(), EVP_aes_256_ctr(), nullptr, key.data(),
                                      counter.data()) == 1);
}

void AesStream::seek(std::uint64_t block) {
  std::array<std::uint8_t, block_bytes> counter{};  // big-endian, as CTR mode counts
  for (std::size_t i = counter.size(); block != 0; block >>= 8) {
    counter[--i] = static_cast<std::uint8_t>(block);
  }
  HIPPOCRYPT_CHECK(EVP_EncryptInit_ex(context_.get(), nullptr, nullptr, nullptr, counter.data()) ==
                   1);
}

void AesStream::fill(std::span<std::uint8_t> out) {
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

}  // namespace hippocrypt::crypto
