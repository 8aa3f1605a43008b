#pragma once
// The two secret keys, and all that takes them.

#include <cstdint>
#include <span>

#include "base/random.hpp"
#include "base/secret.hpp"
#include "crypto/tfhe/core/ciphertexts.hpp"

namespace hippocrypt::crypto::tfhe {

/// Move-only, wiped, without a way to print or store it. One key may encrypt any number of values.
/// Outside tests, `random` must be SystemRandom.
class ClientKey {
 public:
  static ClientKey sample(RandomSource& random);

  ServerKey make_server_key(RandomSource& random) const;

  /// The message is taken modulo 2^bits; bits is 1 to max_message_bits.
  Lwe encrypt(std::uint32_t message, unsigned bits, RandomSource& random) const;
  std::uint32_t decrypt(const Lwe& value, unsigned bits) const {
    return decode(phase(value), bits);
  }

  Rgsw encrypt_bit(std::uint32_t bit, RandomSource& random) const;

  /// Plaintexts with their errors. They must stay with the client: phases reveal the key.
  std::uint32_t phase(const Lwe& value) const;
  std::uint32_t phase(const ShortLwe& value) const;

 private:
  ClientKey() = default;
  /// An encryption of zero in NTT form.
  Rlwe transformed_zero(RandomSource& random) const;
  ShortLwe encrypt_short(std::uint32_t plaintext, RandomSource& random) const;

  SecretArray<std::uint32_t> ring_{ring_dim};         ///< modulo q
  SecretArray<std::uint32_t> transformed_{ring_dim};  ///< the same in NTT form
  SecretArray<std::uint32_t> short_{short_dim};
};

}  // namespace hippocrypt::crypto::tfhe
