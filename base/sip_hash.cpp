#include "base/sip_hash.hpp"

#include <openssl/core_names.h>
#include <openssl/evp.h>

#include <array>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

SipHash::SipHash(ByteView key) : context_{nullptr, EVP_MAC_CTX_free} {
  EVP_MAC* const mac = EVP_MAC_fetch(nullptr, OSSL_MAC_NAME_SIPHASH, nullptr);
  context_.reset(EVP_MAC_CTX_new(mac));
  EVP_MAC_free(mac);  // The context holds a reference of its own.
  std::size_t size = sizeof(std::uint64_t);
  const std::array parameters{OSSL_PARAM_construct_size_t(OSSL_MAC_PARAM_SIZE, &size),
                              OSSL_PARAM_construct_end()};
  HIPPOCRYPT_CHECK(context_ != nullptr && key.size() >= key_bytes);
  HIPPOCRYPT_CHECK(EVP_MAC_init(context_.get(), key.data(), key_bytes, parameters.data()) == 1);
}

std::uint64_t SipHash::of(ByteView bytes) {
  std::array<std::uint8_t, sizeof(std::uint64_t)> out{};
  std::size_t size = 0;
  // Without a key, the context starts again with the one that it has.
  HIPPOCRYPT_CHECK(EVP_MAC_init(context_.get(), nullptr, 0, nullptr) == 1 &&
                   EVP_MAC_update(context_.get(), bytes.data(), bytes.size()) == 1 &&
                   EVP_MAC_final(context_.get(), out.data(), &size, out.size()) == 1);
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < out.size(); ++i) value |= std::uint64_t{out[i]} << (8 * i);
  return value;
}

}  // namespace hippocrypt
