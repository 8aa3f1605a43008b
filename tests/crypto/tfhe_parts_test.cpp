// The steps of a bootstrap, each against its definition.

#include <gtest/gtest.h>

#include <cmath>

#include "crypto/core/lane_transform.hpp"
#include "crypto/core/ntt.hpp"
#include "crypto/core/sampler.hpp"
#include "crypto/tfhe/client/client_key.hpp"
#include "crypto/tfhe/core/noise.hpp"
#include "crypto/tfhe/server/external_product.hpp"
#include "crypto/tfhe/server/switching.hpp"
#include "tests/crypto/inverse_ntt.hpp"
#include "tests/privacy/golden.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::crypto::tfhe {
namespace {

static_assert(!std::is_copy_constructible_v<ClientKey>);

class TfheParts : public testing::Test {
 protected:
  Polynomial random_plaintext() {
    Polynomial plaintext{};
    for (auto& word : plaintext) word = encode(random_.next_u64() % 16, 4);
    return plaintext;
  }
  /// Adds the plaintext to a row of an encrypted 0, which is an encryption of zero in NTT form.
  Rlwe encrypt_polynomial(const Polynomial& plaintext) {
    const Rgsw zero = key_.encrypt_bit(0, random_);
    Rlwe value;
    for (std::size_t k = 0; k < ring_dim; ++k) {
      value.mask[k] = zero.words[Rgsw::place(0, k)];
      value.body[k] = zero.words[Rgsw::place(0, k) + 1];
    }
    inverse_ntt(NttTables::of(ring_dim), value.mask);
    inverse_ntt(NttTables::of(ring_dim), value.body);
    for (std::size_t k = 0; k < ring_dim; ++k) value.body[k] = add_mod(value.body[k], plaintext[k]);
    return value;
  }
  /// Returns the ring key in NTT form. The phase of a unit mask is minus a coefficient of the key.
  Polynomial transformed_key() const {
    Polynomial key{};
    for (std::size_t k = 0; k < ring_dim; ++k) {
      Lwe unit;
      unit.mask[k] = 1;
      key[k] = sub_mod(0, key_.phase(unit));
    }
    NttTables::of(ring_dim).forward(key);
    return key;
  }
  Polynomial phase_of(const Rlwe& value) const {
    Polynomial rest = value.mask;
    NttTables::of(ring_dim).forward(rest);
    for (std::size_t k = 0; k < ring_dim; ++k) rest[k] = mul_mod(rest[k], transformed_key_[k]);
    inverse_ntt(NttTables::of(ring_dim), rest);
    for (std::size_t k = 0; k < ring_dim; ++k) rest[k] = sub_mod(value.body[k], rest[k]);
    return rest;
  }
  Polynomial plaintext_of(const Rlwe& value) const {
    Polynomial phase = phase_of(value);
    for (auto& word : phase) word = encode(decode(word, 4), 4);
    return phase;
  }

  test_support::SeededRandom random_{1};
  ClientKey key_ = ClientKey::sample(random_);
  Polynomial transformed_key_ = transformed_key();
};

TEST_F(TfheParts, TheLaneTransformEqualsTheScalarOne) {
  for (const std::size_t size : {16U, 32U, 1024U, 2048U}) {
    const NttTables tables{size};
    std::vector<std::uint32_t> group(size * lanes, 4 * modulus_q - 1), expected(group.size());
    for (std::size_t lane = 0; lane < lanes; ++lane) {
      std::vector<std::uint32_t> one(size);
      for (std::size_t k = 0; k < size; ++k) {
        auto& word = group[k * lanes + lane];
        if (lane > 0) word = static_cast<std::uint32_t>(random_.next_u64() % word);
        one[k] = word % modulus_q;
      }
      tables.forward(one);
      for (std::size_t k = 0; k < size; ++k) expected[k * lanes + lane] = one[k];
    }
    for (const SimdLevel level : machine_simd_levels()) {
      auto transformed = group;
      forward_transform(tables, transformed.data(), level);
      EXPECT_EQ(transformed, expected) << size << ' ' << to_string(level);
    }
  }
}

TEST_F(TfheParts, OnlyTheRightKeyDecrypts) {
  const ClientKey other = ClientKey::sample(random_);
  int guessed = 0;
  for (std::uint32_t i = 0; i < 320; ++i) {
    const Lwe value = key_.encrypt(i % 16, 4, random_);
    EXPECT_EQ(key_.decrypt(value, 4), i % 16);
    guessed += other.decrypt(value, 4) == i % 16 ? 1 : 0;
  }
  EXPECT_LT(guessed, 30);
}

TEST_F(TfheParts, FreshCiphertextsHaveTheErrorThatSecurityNeeds) {
  double of_ring = 0, of_values = 0, of_short = 0;
  for (const auto phase : phase_of(encrypt_polynomial({}))) {
    of_ring += std::pow(centre(phase), 2) / ring_dim;
    of_values += std::pow(centre(key_.phase(key_.encrypt(0, 4, random_))), 2) / ring_dim;
  }
  const ServerKey server = key_.make_server_key(random_);
  for (const ShortLwe& row : server.switching) {  // plaintexts have no bits among the lowest 16
    of_short += std::pow(static_cast<std::int16_t>(key_.phase(row)), 2) / ring_dim / switch_levels;
  }
  EXPECT_NEAR(of_ring / tuniform_variance(ring_log_bound), 1, 0.1);
  EXPECT_NEAR(of_values / tuniform_variance(ring_log_bound), 1, 0.1);
  EXPECT_NEAR(of_short / tuniform_variance(short_log_bound), 1, 0.1);
}

TEST_F(TfheParts, AnExtractedSampleHasThePhaseOfItsCoefficient) {
  const Rlwe value = encrypt_polynomial(random_plaintext());
  for (const std::size_t k : {0U, 1U, 1000U, 2047U}) {
    EXPECT_EQ(key_.phase(extract_sample(value, k)), phase_of(value)[k]);
  }
}

TEST_F(TfheParts, AnEncryptedBitChoosesAndMultipliesInEveryLane) {
  for (const std::uint32_t bit : {0U, 1U}) {
    std::vector<RlweBatch> batches(2);
    std::vector<Polynomial> plaintexts;
    for (std::size_t i = 0; i < 2 * lanes; ++i) {
      plaintexts.push_back(random_plaintext());
      batches[i / lanes].set(i % lanes, encrypt_polynomial(plaintexts[i]));
    }
    ExternalProduct product;
    product.cmux(key_.encrypt_bit(bit, random_), batches[0], batches[1]);
    batches[1] = batches[0];
    product.multiply(key_.encrypt_bit(bit, random_), batches[1]);
    for (std::size_t lane = 0; lane < lanes; ++lane) {
      const Polynomial& chosen = plaintexts[bit * lanes + lane];
      EXPECT_EQ(plaintext_of(batches[0].get(lane)), chosen);
      EXPECT_EQ(plaintext_of(batches[1].get(lane)), bit == 1 ? chosen : Polynomial{});
    }
  }
}

TEST_F(TfheParts, TheSwitchesAddTheDerivedNoise) {
  constexpr std::uint32_t count = 2000;
  const ServerKey server = key_.make_server_key(random_);
  std::vector<Lwe> values(count);
  for (std::uint32_t i = 0; i < count; ++i) values[i] = key_.encrypt(i % 16, 4, random_);
  const auto switched = switch_key(server, values);
  const auto square = [](std::uint32_t error) {
    return std::pow(static_cast<std::int32_t>(error) * 0x1p-32, 2);
  };
  double of_key = 0, of_modulus = 0;
  for (std::uint32_t i = 0; i < count; ++i) {
    const std::uint32_t phase = key_.phase(switched[i]);
    of_key += square(phase - (i % 16 << 27)) / count;
    of_modulus += square((key_.phase(switch_modulus(switched[i])) << 20) - phase) / count;
  }
  EXPECT_NEAR(of_key / key_switch_variance(), 0.85, 0.15);
  EXPECT_NEAR(of_modulus / modulus_switch_variance(), 1, 0.1);
}

TEST(TfheParameters, ASumOfThreeResultsStillFailsLessOftenThanOnceIn2To64) {
  EXPECT_NEAR(log2_failure_probability(max_message_bits), -93, 1);
  EXPECT_LE(log2_failure_probability(max_message_bits, 3), -64);
}

TEST(TfheParameters, BothKeysHave128BitsByTheEstimator) {
  const auto rows = privacy::read_golden("lwe_security.csv");
  // Of the estimates for the same dimension and kind of key, and no larger a share of error.
  const auto bits = [&](double dimension, const char* secret, double modulus, unsigned log_bound) {
    const double error = std::sqrt(tuniform_variance(log_bound)) / modulus;
    double best = 0;
    for (const auto& row : rows) {
      if (row.at("secret") != secret || row.at("m") != "oo" || row.at("matzov_min").empty())
        continue;
      if (privacy::number(row, "n") != dimension) continue;
      if (privacy::number(row, "sigma") / std::exp2(privacy::number(row, "log2q")) > error)
        continue;
      best = std::max(best, privacy::number(row, "matzov_min"));
    }
    return best;
  };
  EXPECT_DOUBLE_EQ(bits(ring_dim, "ter", modulus_q, ring_log_bound), 234.2);
  EXPECT_DOUBLE_EQ(bits(short_dim, "bin", 0x1p32, short_log_bound), 132.3);
}

}  // namespace

}  // namespace hippocrypt::crypto::tfhe
