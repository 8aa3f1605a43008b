#include "crypto/core/prng.hpp"

#include "base/secret.hpp"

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

}  // namespace hippocrypt::crypto
