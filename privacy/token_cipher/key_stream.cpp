#include "privacy/token_cipher/key_stream.hpp"

#include <algorithm>
#include <bit>

#include "base/sha256.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t words_at_once = 512;

/// The counter and nonce of a stream start at 0: every (key, purpose) has a key of its own.
SecretBytes stream_key(std::span<const std::uint8_t> key, std::string_view purpose) {
  HIPPOCRYPT_CHECK(key.size() == cipher_key_bytes);
  Hash256 hash = Sha256{}.add_field(purpose).add_field(key).finish();
  SecretBytes own(hash.size());
  std::copy(hash.begin(), hash.end(), own.reveal().begin());
  secure_wipe(hash.data(), hash.size());
  return own;
}

}  // namespace

KeyStream::KeyStream(std::span<const std::uint8_t> key, std::string_view purpose)
    : stream_{stream_key(key, purpose)}, words_{words_at_once}, used_{words_at_once} {}

std::uint64_t KeyStream::next_u64() {
  static_assert(std::endian::native == std::endian::little, "a word's lowest byte comes first");
  const std::span<std::uint64_t> words = words_.reveal();
  if (used_ == words.size()) {
    stream_.fill({reinterpret_cast<std::uint8_t*>(words.data()), words.size_bytes()});
    used_ = 0;
  }
  return words[used_++];
}

std::uint64_t KeyStream::below(std::uint64_t bound) {
  HIPPOCRYPT_CHECK(bound > 0);
  // The largest multiple of bound that fits; words from it on would favour small numbers.
  const std::uint64_t excess = (UINT64_MAX % bound + 1) % bound;
  const std::uint64_t last = UINT64_MAX - excess;
  std::uint64_t word = next_u64();
  while (word > last) word = next_u64();
  return word % bound;
}

}  // namespace hippocrypt::privacy
