#include "base/sha256.hpp"

#include <openssl/evp.h>

#include "hippocrypt/check.hpp"

namespace hippocrypt {

Sha256::Sha256() : context_{EVP_MD_CTX_new(), EVP_MD_CTX_free} {
  // EVP_sha256() would be searched for each time, under a lock.
  static const EVP_MD* const digest = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  HIPPOCRYPT_CHECK(EVP_DigestInit_ex(context_.get(), digest, nullptr) == 1);
}

Sha256& Sha256::add(ByteView bytes) {
  HIPPOCRYPT_CHECK(EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
  return *this;
}

Sha256& Sha256::add_u64(std::uint64_t value) { return add(little_endian(value)); }

Sha256& Sha256::add_field(ByteView bytes) { return add_u64(bytes.size()).add(bytes); }

Hash256 Sha256::finish() {
  Hash256 out{};
  unsigned size = 0;
  HIPPOCRYPT_CHECK(EVP_DigestFinal_ex(context_.get(), out.data(), &size) == 1 &&
                   size == out.size());
  return out;
}

Hash256 Sha256::so_far() const {
  Sha256 copy;
  HIPPOCRYPT_CHECK(EVP_MD_CTX_copy_ex(copy.context_.get(), context_.get()) == 1);
  return copy.finish();
}

Hash256 sha256(ByteView bytes) { return Sha256{}.add(bytes).finish(); }

}  // namespace hippocrypt
