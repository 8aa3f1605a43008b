#include "base/hmac.hpp"

#include <openssl/core_names.h>
#include <openssl/evp.h>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

HmacSha256::HmacSha256(const SecretBytes& key) : context_{nullptr, EVP_MAC_CTX_free} {
  EVP_MAC* const mac = EVP_MAC_fetch(nullptr, OSSL_MAC_NAME_HMAC, nullptr);
  context_.reset(EVP_MAC_CTX_new(mac));
  EVP_MAC_free(mac);  // The context holds a reference of its own.
  char digest[] = "SHA256";
  const OSSL_PARAM parameters[] = {
      OSSL_PARAM_construct_utf8_string(OSSL_MAC_PARAM_DIGEST, digest, 0),
      OSSL_PARAM_construct_end()};
  HIPPOCRYPT_CHECK(context_ != nullptr);
  HIPPOCRYPT_CHECK(EVP_MAC_init(context_.get(), key.reveal().data(), key.size(), parameters) == 1);
}

HmacSha256& HmacSha256::add(ByteView bytes) {
  HIPPOCRYPT_CHECK(EVP_MAC_update(context_.get(), bytes.data(), bytes.size()) == 1);
  return *this;
}

HmacSha256& HmacSha256::add_field(ByteView bytes) {
  return add(little_endian(bytes.size())).add(bytes);
}

HmacSha256& HmacSha256::restart() {
  HIPPOCRYPT_CHECK(EVP_MAC_init(context_.get(), nullptr, 0, nullptr) == 1);
  return *this;
}

Hash256 HmacSha256::finish() {
  Hash256 out{};
  std::size_t size = 0;
  HIPPOCRYPT_CHECK(EVP_MAC_final(context_.get(), out.data(), &size, out.size()) == 1 &&
                   size == out.size());
  return out;
}

}  // namespace hippocrypt
