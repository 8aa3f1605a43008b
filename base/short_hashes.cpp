#include "base/short_hashes.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>

#include "base/byte_reader.hpp"
#include "hippocrypt/check.hpp"

// OpenSSL has no other interface whose state can be copied without an allocation.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace hippocrypt {
namespace {

/// Returns the state after HMAC's first block, which is the key with each byte changed by `pad`.
SHA256_CTX state_after_key(const SecretBytes& key, std::uint8_t pad) {
  std::array<std::uint8_t, SHA256_CBLOCK> block{};
  HIPPOCRYPT_CHECK(key.size() <= block.size());
  std::ranges::copy(key.reveal(), block.begin());
  for (std::uint8_t& byte : block) byte ^= pad;
  SHA256_CTX state;
  SHA256_Init(&state);
  SHA256_Update(&state, block.data(), block.size());
  secure_wipe(block.data(), block.size());
  return state;
}

/// The copy of the state ends as the result, so it keeps nothing of a key.
Hash256 finished_with(SHA256_CTX state, ByteView bytes) {
  Hash256 hash{};
  SHA256_Update(&state, bytes.data(), bytes.size());
  SHA256_Final(hash.data(), &state);
  return hash;
}

}  // namespace

Hash256 sha256_without_allocation(ByteView bytes) {
  SHA256_CTX state;
  SHA256_Init(&state);
  return finished_with(state, bytes);
}

struct NumberHmac::KeyedStates {
  SHA256_CTX inner, outer;
};

NumberHmac::NumberHmac(const SecretBytes& key) : states_{std::make_unique<KeyedStates>()} {
  states_->inner = state_after_key(key, 0x36);
  states_->outer = state_after_key(key, 0x5c);
}

NumberHmac::~NumberHmac() { secure_wipe(states_.get(), sizeof(KeyedStates)); }

Hash256 NumberHmac::of(std::uint64_t number) const {
  return finished_with(states_->outer, finished_with(states_->inner, little_endian(number)));
}

}  // namespace hippocrypt

#pragma GCC diagnostic pop
