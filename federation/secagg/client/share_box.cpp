#include "federation/secagg/client/share_box.hpp"

#include <algorithm>

#include "base/aead.hpp"
#include "federation/secagg/common/hkdf.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::federation::secagg {
namespace {

constexpr std::size_t plain_bytes = 2 * shared_secret_bytes;
constexpr std::size_t tag_bytes = sizeof(Aead::Tag);
static_assert(sealed_share_bytes == plain_bytes + tag_bytes);

Bytes describe(const ShareRoute& route) {
  return labelled("hippocrypt secagg share 1", {route.session.hash(), route.key_book_hash,
                                                as_bytes(route.session.roster()[route.from].name),
                                                as_bytes(route.session.roster()[route.to].name)});
}

/// Holds the key and the associated data of one route. The key book is part of the key: were a
/// hospital shown two of them, its two messages would have two keys. So the nonce can be zero.
struct ShareCipher {
  ShareCipher(const ShareRoute& route, const SecretBytes& agreed)
      : description{describe(route)},
        key{hkdf_sha256(agreed.reveal(), route.session.hash(), description, shared_secret_bytes)} {}
  Aead aead() const { return {Aead::Cipher::chacha20_poly1305, key.reveal(), nonce, description}; }

  Bytes description;
  SecretBytes key;
  std::array<std::uint8_t, 12> nonce{};
};

}  // namespace

SealedShare seal(const ShareRoute& route, const SecretBytes& agreed, const SharePair& shares) {
  HIPPOCRYPT_CHECK(shares.mask_key.size() == shared_secret_bytes &&
                   shares.self_mask.size() == shared_secret_bytes);
  SealedShare sealed{};
  std::ranges::copy(shares.mask_key.reveal(), sealed.begin());
  std::ranges::copy(shares.self_mask.reveal(), sealed.begin() + shared_secret_bytes);
  const auto tag = ShareCipher{route, agreed}.aead().seal(std::span{sealed}.first(plain_bytes));
  std::ranges::copy(tag, sealed.begin() + plain_bytes);
  return sealed;
}

Result<SharePair> unseal(const ShareRoute& route, const SecretBytes& agreed,
                         const SealedShare& sealed) {
  SecretBytes plain(plain_bytes);
  std::copy_n(sealed.begin(), plain_bytes, plain.reveal().begin());
  if (!ShareCipher{route, agreed}.aead().open(plain.reveal(), ByteView{sealed}.last(tag_bytes))) {
    return Error{Errc::tampered,
                 "the shares of " + route.session.roster()[route.from].name +
                     " were changed on the way, or it and this hospital were sent different keys"};
  }
  SharePair shares{SecretBytes(shared_secret_bytes), SecretBytes(shared_secret_bytes)};
  const auto middle = plain.reveal().begin() + shared_secret_bytes;
  std::copy(plain.reveal().begin(), middle, shares.mask_key.reveal().begin());
  std::copy(middle, plain.reveal().end(), shares.self_mask.reveal().begin());
  return shares;
}

}  // namespace hippocrypt::federation::secagg
