#pragma once
// Secret vectors r with v = rᵀM, by which a hospital checks products with a matrix M that it does
// not hold: r·(M·x) = v·x (Freivalds). crypto/client/README.md derives what the checks
// catch.

#include <cstdint>
#include <span>

#include "base/gemm/gemm.hpp"
#include "base/random.hpp"
#include "base/secret.hpp"

namespace hippocrypt::crypto {

/// Vectors of whole numbers that are close to normal with a standard deviation of 32.
inline constexpr std::size_t rough_vectors = 4;
/// Vectors of zeros and ones.
inline constexpr std::size_t exact_vectors = 20;

/// A server that knows them can lie unnoticed.
class CheckVectors {
 public:
  CheckVectors() = default;
  /// All zero, to be filled through words().
  CheckVectors(std::size_t outputs, std::size_t inputs);
  /// Draws vectors for M = W or M = Wᵀ. W has `rows` rows and is row-major.
  static CheckVectors draw(std::span<const std::int8_t> weights, std::size_t rows,
                           Transpose transpose, RandomSource& random);

  std::size_t outputs() const { return outputs_; }
  std::size_t inputs() const { return inputs_; }
  /// One entry of every rough vector.
  const std::int32_t* rough_r(std::size_t output) const { return &words()[r_at(output)]; }
  const std::int32_t* rough_v(std::size_t input) const { return &words()[v_at(input)]; }
  /// One entry of every exact vector; those of r are the bits of a word.
  std::int32_t exact_r(std::size_t output) const { return rough_r(output)[rough_vectors]; }
  const std::int32_t* exact_v(std::size_t input) const { return rough_v(input) + rough_vectors; }

  /// Everything, as files hold it.
  std::span<const std::int32_t> words() const { return words_.reveal(); }
  std::span<std::int32_t> words() { return words_.reveal(); }
  static std::size_t word_count(std::size_t outputs, std::size_t inputs) {
    return outputs * (rough_vectors + 1) + inputs * (rough_vectors + exact_vectors);
  }

 private:
  static std::size_t r_at(std::size_t output) { return word_count(output, 0); }
  std::size_t v_at(std::size_t input) const { return word_count(outputs_, input); }
  SecretArray<double> draw_r(RandomSource& random);

  std::size_t outputs_ = 0, inputs_ = 0;
  SecretArray<std::int32_t> words_;
};

}  // namespace hippocrypt::crypto
