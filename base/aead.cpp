#include "base/aead.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

namespace {

bool apply_aead(const Aead& aead, bool is_sealing, std::span<std::uint8_t> content,
                Aead::Tag& tag) {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> owner{EVP_CIPHER_CTX_new(),
                                                                              &EVP_CIPHER_CTX_free};
  EVP_CIPHER_CTX* const context = owner.get();
  HIPPOCRYPT_CHECK(context != nullptr && aead.key.size() == 32 && aead.nonce.size() == 12);
  const bool is_aes = aead.cipher == Aead::Cipher::aes_256_gcm;
  static const EVP_CIPHER* const aes = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
  static const EVP_CIPHER* const chacha = EVP_CIPHER_fetch(nullptr, "ChaCha20-Poly1305", nullptr);
  HIPPOCRYPT_CHECK(EVP_CipherInit_ex(context, is_aes ? aes : chacha, nullptr, aead.key.data(),
                                     aead.nonce.data(), is_sealing) == 1);
  int length = 0;
  HIPPOCRYPT_CHECK(aead.associated.empty() ||
                   EVP_CipherUpdate(context, nullptr, &length, aead.associated.data(),
                                    static_cast<int>(aead.associated.size())) == 1);
  constexpr std::size_t piece = std::size_t{1} << 30;
  for (std::size_t at = 0; at < content.size(); at += piece) {
    const auto size = static_cast<int>(std::min(piece, content.size() - at));
    HIPPOCRYPT_CHECK(EVP_CipherUpdate(context, &content[at], &length, &content[at], size) == 1);
    HIPPOCRYPT_CHECK(length == size);
  }
  const auto pass_tag = [&](int command) {
    return EVP_CIPHER_CTX_ctrl(context, command, sizeof tag, tag.data()) == 1;
  };
  const auto finish = [&] { return EVP_CipherFinal_ex(context, tag.data(), &length) == 1; };
  if (is_sealing) return finish() && pass_tag(EVP_CTRL_AEAD_GET_TAG);
  return pass_tag(EVP_CTRL_AEAD_SET_TAG) && finish();
}

}  // namespace

Aead::Tag Aead::seal(std::span<std::uint8_t> content) const {
  Tag tag{};
  HIPPOCRYPT_CHECK(apply_aead(*this, true, content, tag));
  return tag;
}

bool Aead::open(std::span<std::uint8_t> content, ByteView tag) const {
  Tag writable{};  // OpenSSL asks for a tag that it could write to.
  HIPPOCRYPT_CHECK(tag.size() == writable.size());
  std::ranges::copy(tag, writable.begin());
  return apply_aead(*this, false, content, writable);
}

}  // namespace hippocrypt
