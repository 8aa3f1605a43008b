#include "crypto/tfhe/client/client_key.hpp"

#include <algorithm>

#include "crypto/core/ntt.hpp"
#include "crypto/core/prng.hpp"
#include "crypto/core/sampler.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::crypto::tfhe {
namespace {

void fill_words(RandomSource& random, std::span<std::uint32_t> words) {
  random.fill({reinterpret_cast<std::uint8_t*>(words.data()), words.size_bytes()});
}

/// A mask is public, so it may be drawn by rejection.
void draw_mask(RandomSource& random, Polynomial& mask) {
  fill_words(random, mask);
  for (std::uint32_t& word : mask) {
    while (word >> 2 >= modulus_q) fill_words(random, {&word, 1});
    word >>= 2;
  }
}

std::int32_t draw_error(RandomSource& random, unsigned log_bound) {
  return tuniform_from_bits(static_cast<std::uint32_t>(random.next_u64()), log_bound);
}

}  // namespace

ClientKey ClientKey::sample(RandomSource& random) {
  StreamRandom stream{random};
  ClientKey key;
  for (std::uint32_t& coefficient : key.ring_.reveal()) {
    const std::uint64_t third = (stream.next_u64() >> 2) * 3 >> 62;
    coefficient = from_signed(static_cast<std::int32_t>(third) - 1);
  }
  std::copy_n(key.ring_.reveal().begin(), ring_dim, key.transformed_.reveal().begin());
  NttTables::of(ring_dim).forward(key.transformed_.reveal());
  fill_words(stream, key.short_.reveal());
  for (std::uint32_t& bit : key.short_.reveal()) bit &= 1U;
  return key;
}

ServerKey ClientKey::make_server_key(RandomSource& random) const {
  StreamRandom stream{random};
  ServerKey key;
  key.rotation.reserve(short_dim);
  for (const std::uint32_t bit : short_.reveal()) key.rotation.push_back(encrypt_bit(bit, stream));
  key.switching.reserve(ring_dim * switch_levels);
  for (const std::uint32_t coefficient : ring_.reveal()) {
    const auto value = static_cast<std::uint32_t>(centre(coefficient));
    for (unsigned level = 0; level < switch_levels; ++level) {
      key.switching.push_back(
          encrypt_short(value << (switch_dropped_bits + level * switch_bits), stream));
    }
  }
  return key;
}

Lwe ClientKey::encrypt(std::uint32_t message, unsigned bits, RandomSource& random) const {
  HIPPOCRYPT_CHECK(bits >= 1 && bits <= max_message_bits);
  Lwe value;
  draw_mask(random, value.mask);
  const std::uint32_t noisy = add_mod(encode(message & ((1U << bits) - 1), bits),
                                      from_signed(draw_error(random, ring_log_bound)));
  value.body = sub_mod(noisy, phase(value));  // without a body, the phase is -mask·key
  return value;
}

ShortLwe ClientKey::encrypt_short(std::uint32_t plaintext, RandomSource& random) const {
  ShortLwe value{};
  fill_words(random, std::span{value}.first(short_dim));
  const auto error = static_cast<std::uint32_t>(draw_error(random, short_log_bound));
  value.back() = plaintext + error - phase(value);
  return value;
}

Rlwe ClientKey::transformed_zero(RandomSource& random) const {
  Rlwe zero;
  draw_mask(random, zero.mask);
  fill_words(random, zero.body);
  for (std::uint32_t& word : zero.body)
    word = from_signed(tuniform_from_bits(word, ring_log_bound));
  NttTables::of(ring_dim).forward(zero.body);
  for (std::size_t k = 0; k < ring_dim; ++k) {
    zero.body[k] = add_mod(zero.body[k], mul_mod(zero.mask[k], transformed_.reveal()[k]));
  }
  return zero;
}

Rgsw ClientKey::encrypt_bit(std::uint32_t bit, RandomSource& random) const {
  Rgsw value;
  for (unsigned row = 0; row < rgsw_rows; ++row) {
    Rlwe zero = transformed_zero(random);
    const std::uint32_t weight = (bit & 1U)
                                 << (gadget_dropped_bits + row % gadget_levels * gadget_bits);
    // In NTT form a constant is the same at every index.
    for (auto& word : row < gadget_levels ? zero.mask : zero.body) word = add_mod(word, weight);
    for (std::size_t k = 0; k < ring_dim; ++k) {
      value.words[Rgsw::place(row, k)] = zero.mask[k];
      value.words[Rgsw::place(row, k) + 1] = zero.body[k];
    }
  }
  return value;
}

std::uint32_t ClientKey::phase(const Lwe& value) const {
  std::uint32_t rest = value.body;
  for (std::size_t i = 0; i < ring_dim; ++i) {
    rest = sub_mod(rest, mul_mod(value.mask[i], ring_.reveal()[i]));
  }
  return rest;
}

std::uint32_t ClientKey::phase(const ShortLwe& value) const {
  std::uint32_t rest = value.back();
  for (std::size_t i = 0; i < short_dim; ++i) rest -= value[i] * short_.reveal()[i];
  return rest;
}

}  // namespace hippocrypt::crypto::tfhe
