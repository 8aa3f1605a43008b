#include "federation/secagg/common/key_agreement.hpp"

#include <openssl/evp.h>

#include "hippocrypt/check.hpp"

namespace hippocrypt::federation::secagg {

KeyPair::KeyPair(OpenSslKey key) : key_{std::move(key)} {
  std::size_t size = public_key_.size();
  HIPPOCRYPT_CHECK(EVP_PKEY_get_raw_public_key(key_.get(), public_key_.data(), &size) == 1);
  HIPPOCRYPT_CHECK(size == public_key_.size());
}

KeyPair KeyPair::of(const SecretBytes& private_key) {
  HIPPOCRYPT_CHECK(private_key.size() == 32);
  OpenSslKey key{EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, private_key.reveal().data(),
                                              private_key.size()),
                 &EVP_PKEY_free};
  HIPPOCRYPT_CHECK(key != nullptr);
  return KeyPair{std::move(key)};
}

Result<SecretBytes> KeyPair::agree(const PublicKey& other) const {
  const OpenSslKey peer{
      EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, other.data(), other.size()),
      &EVP_PKEY_free};
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context{
      EVP_PKEY_CTX_new(key_.get(), nullptr), &EVP_PKEY_CTX_free};
  HIPPOCRYPT_CHECK(peer != nullptr && context != nullptr);
  HIPPOCRYPT_CHECK(EVP_PKEY_derive_init(context.get()) == 1);
  SecretBytes secret(32);
  std::size_t size = secret.size();
  // OpenSSL refuses an agreement on zero, as RFC 7748, section 6.1, advises.
  if (EVP_PKEY_derive_set_peer(context.get(), peer.get()) != 1 ||
      EVP_PKEY_derive(context.get(), secret.reveal().data(), &size) != 1) {
    return Error{Errc::tampered,
                 "a public key has low order, so that everybody would know the secret agreed on "
                 "with it; no honest hospital sends one"};
  }
  HIPPOCRYPT_CHECK(size == secret.size());
  return secret;
}

}  // namespace hippocrypt::federation::secagg
