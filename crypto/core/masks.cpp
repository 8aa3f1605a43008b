#include "crypto/core/masks.hpp"

#include <openssl/evp.h>

#include <memory>
#include <vector>

#include "base/byte_reader.hpp"

namespace hippocrypt::crypto {
namespace {

/// The XOF of one input. OpenSSL 3.0 gives the output in one call only, so a longer output means
/// starting again.
class Shake128 {
 public:
  Shake128() {
    HIPPOCRYPT_CHECK(digest_ != nullptr && context_ != nullptr, "OpenSSL has no SHAKE128");
  }
  void expand(std::span<const std::uint8_t> input, std::span<std::uint32_t> words) {
    // EVP_DigestFinalXOF writes bytes; words are little-endian (byte_reader.hpp asserts the
    // machine).
    auto* const out = reinterpret_cast<unsigned char*>(words.data());
    HIPPOCRYPT_CHECK(EVP_DigestInit_ex(context_.get(), digest_.get(), nullptr) == 1);
    HIPPOCRYPT_CHECK(EVP_DigestUpdate(context_.get(), input.data(), input.size()) == 1);
    HIPPOCRYPT_CHECK(EVP_DigestFinalXOF(context_.get(), out, words.size() * 4) == 1);
  }

 private:
  std::unique_ptr<EVP_MD, void (*)(EVP_MD*)> digest_{EVP_MD_fetch(nullptr, "SHAKE128", nullptr),
                                                     EVP_MD_free};
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_{EVP_MD_CTX_new(), EVP_MD_CTX_free};
};

}  // namespace

LanePolys make_masks(const Params& params, const Hash256& model_fingerprint, const MaskNonce& nonce,
                     std::size_t features) {
  // Every field has a fixed length, so inputs of different features cannot coincide.
  ByteWriter prefix;
  prefix.append(as_bytes("hippocrypt mask v1"));
  prefix.append(params.fingerprint());
  prefix.append(model_fingerprint);
  prefix.append(nonce);

  const std::size_t ring_dim = params.ring_dim();
  LanePolys masks{features, ring_dim};
  Shake128 shake;
  // A word is refused with probability 2^-12, so 32 spare words hardly ever run short.
  std::vector<std::uint32_t> words(ring_dim + 32);
  for (std::size_t feature = 0; feature < features; ++feature) {
    ByteWriter writer = prefix;
    writer.write<std::uint64_t>(feature);
    const Bytes input = std::move(writer).take();
    shake.expand(input, words);
    std::size_t read = 0;
    for (std::size_t k = 0; k < ring_dim;) {
      if (read == words.size()) {  // the longer output begins with the shorter one
        words.resize(2 * words.size());
        shake.expand(input, words);
      }
      const std::uint32_t candidate = words[read++] & ((1U << 30) - 1);
      if (candidate < modulus_q) masks.at(feature, k++) = candidate;
    }
  }
  return masks;
}

}  // namespace hippocrypt::crypto
