#include "base/net/identity/signature.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <algorithm>

#include "hippocrypt/check.hpp"

namespace hippocrypt::net {
namespace {

auto new_digest_context() {
  std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context{EVP_MD_CTX_new(),
                                                                  &EVP_MD_CTX_free};
  HIPPOCRYPT_CHECK(context != nullptr);
  return context;
}

}  // namespace

Result<Bytes> sign_message(evp_pkey_st& key, ByteView message) {
  const auto context = new_digest_context();
  auto size = static_cast<std::size_t>(EVP_PKEY_get_size(&key));
  Bytes signature(size);
  const bool is_signed =
      EVP_DigestSignInit(context.get(), nullptr, nullptr, nullptr, &key) == 1 &&
      EVP_DigestSign(context.get(), signature.data(), &size, message.data(), message.size()) == 1;
  ERR_clear_error();
  if (!is_signed) return Error{Errc::unsupported, "this kind of key cannot sign; make a new one"};
  signature.resize(size);
  return signature;
}

bool verify_message(evp_pkey_st& key, ByteView message, ByteView signature) {
  const auto context = new_digest_context();
  const bool holds = EVP_DigestVerifyInit(context.get(), nullptr, nullptr, nullptr, &key) == 1 &&
                     EVP_DigestVerify(context.get(), signature.data(), signature.size(),
                                      message.data(), message.size()) == 1;
  ERR_clear_error();
  return holds;
}

Result<KeyPointer> certified_key(ByteView certificate) {
  HIPPOCRYPT_TRY(const auto parsed, parse_certificate(certificate));
  KeyPointer key{X509_get_pubkey(parsed.get())};
  ERR_clear_error();
  if (key == nullptr) return Error{Errc::malformed, "the certificate has no usable key"};
  return key;
}

bool certifies(ByteView certificate, const evp_pkey_st& key) {
  const auto certified = certified_key(certificate);
  const bool is_same = certified && EVP_PKEY_eq(certified->get(), &key) == 1;
  ERR_clear_error();
  return is_same;
}

Result<int> revoked_count(ByteView list) {
  HIPPOCRYPT_TRY(const auto parsed, parse_revocation_list(list));
  return std::max(0, sk_X509_REVOKED_num(X509_CRL_get_REVOKED(parsed.get())));
}

}  // namespace hippocrypt::net
