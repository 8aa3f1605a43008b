#pragma once
// Random matrices and the whole way of a product, for the tests of crypto/.

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <memory>
#include <ostream>
#include <type_traits>
#include <utility>
#include <vector>

#include "crypto/client/tile_cipher.hpp"
#include "crypto/core/masks.hpp"
#include "crypto/core/modulus.hpp"
#include "tests/crypto/product_case.hpp"
#include "tests/crypto/whole_tiles.hpp"
#include "tests/support/seeded_random.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt::crypto {

using test_support::SeededRandom;

template <class T>
concept Printable = requires(std::ostream& out, const T& value) {
  out << value;
};

/// What holds a secret can only be moved, and neither be made empty nor be printed.
template <class T>
constexpr bool is_guarded =
    std::is_nothrow_move_constructible_v<T> && !std::is_copy_constructible_v<T> &&
    !std::is_copy_assignable_v<T> && !std::is_default_constructible_v<T> && !Printable<T>;

struct TestWeights {
  std::vector<std::int8_t> values;
  std::size_t out, in;
  Int8MatrixView view() const { return {values, out, in}; }
  double at(std::size_t i, std::size_t j) const { return values[i * in + j]; }
  double l1(std::size_t i) const {
    double sum = 0;
    for (std::size_t j = 0; j < in; ++j) sum += std::fabs(at(i, j));
    return sum;
  }
  double l2(std::size_t i) const {
    double sum = 0;
    for (std::size_t j = 0; j < in; ++j) sum += at(i, j) * at(i, j);
    return std::sqrt(sum);
  }
  RowNormBounds bounds() const {
    RowNormBounds bounds;
    for (std::size_t i = 0; i < out; ++i) {
      bounds.max_l1 = std::max(bounds.max_l1, l1(i));
      bounds.max_l2 = std::max(bounds.max_l2, l2(i));
    }
    return bounds;
  }
};

/// Normal weights with standard deviation 40, clamped to ±127.
inline TestWeights normal_weights(std::size_t out, std::size_t in, std::uint64_t seed) {
  SeededSequence sequence{seed, "weights"};
  TestWeights weights{std::vector<std::int8_t>(out * in), out, in};
  for (auto& w : weights.values) {
    w = static_cast<std::int8_t>(std::clamp(std::round(40 * sequence.normal()), -127.0, 127.0));
  }
  return weights;
}

/// Every weight is 127 or -127.
inline TestWeights extreme_weights(std::size_t out, std::size_t in, std::uint64_t seed) {
  SeededSequence sequence{seed, "weights"};
  TestWeights weights{std::vector<std::int8_t>(out * in), out, in};
  for (auto& w : weights.values) w = sequence.below(2) == 0 ? std::int8_t{127} : std::int8_t{-127};
  return weights;
}

/// Tokens parallel to the largest row, of both signs, with `size(t)` times its norm; and that row.
template <class Size>
std::pair<Matrix, std::size_t> parallel_tokens(const TestWeights& weights, std::size_t tokens,
                                               const Size& size) {
  std::size_t largest = 0;
  for (std::size_t i = 0; i < weights.out; ++i) {
    if (weights.l2(i) > weights.l2(largest)) largest = i;
  }
  Matrix x{weights.in, tokens};
  for (std::size_t j = 0; j < weights.in; ++j) {
    for (std::size_t t = 0; t < tokens; ++t) {
      x(j, t) = static_cast<float>(weights.at(largest, j) * (t % 2 == 0 ? 1 : -1) *
                                   size(static_cast<double>(t)));
    }
  }
  return {std::move(x), largest};
}

inline LanePolys uniform_polys(std::size_t count, std::size_t ring_dim, std::uint64_t seed) {
  SeededSequence sequence{seed, "polynomials"};
  LanePolys polys{count, ring_dim};
  for (std::size_t p = 0; p < count; ++p) {
    for (std::size_t k = 0; k < ring_dim; ++k) {
      polys.at(p, k) = static_cast<std::uint32_t>(sequence.below(modulus_q));
    }
  }
  return polys;
}

/// The same with words in the unused lanes of the last group too.
inline LanePolys filled_polys(std::size_t count, std::size_t ring_dim, SeededSequence sequence) {
  LanePolys polys{count, ring_dim};
  for (auto& word : polys.words()) word = static_cast<std::uint32_t>(sequence.below(modulus_q));
  return polys;
}

inline Bytes some_answer(const Params& params, std::size_t outputs, std::size_t tokens) {
  SeededSequence sequence{1, "answer"};
  Bytes answer(outputs * row_bytes(params.wire().download_bits, tokens));
  for (auto& byte : answer) byte = static_cast<std::uint8_t>(sequence.next_u64());
  return answer;
}

/// Under a fresh secret, with random numbers from `seed`.
inline Result<EncryptedTile> seeded_tile(const Params& params, const LanePolys& masks,
                                         ConstMatrixView x, std::uint64_t seed,
                                         RowNormBounds bounds = {100, 500}) {
  SeededRandom random{seed};
  return encrypt_tile(params, masks.view(), bounds, x, OneTimeSecret::sample(params, random),
                      random);
}

inline MatrixT<double> plain_product(const TestWeights& weights, ConstMatrixView x) {
  MatrixT<double> y{weights.out, x.cols()};
  for (std::size_t i = 0; i < weights.out; ++i) {
    for (std::size_t j = 0; j < weights.in; ++j) {
      const double w = weights.at(i, j);
      for (std::size_t t = 0; t < x.cols(); ++t) y(i, t) += w * static_cast<double>(x(j, t));
    }
  }
  return y;
}

/// A matrix with what client and server hold for it; serves every wire format of a ring.
struct Deployment {
  LanePolys masks, hints;
  std::unique_ptr<PackedWeights> packed;

  Deployment(const Params& params, const TestWeights& weights)
      : masks{uniform_polys(weights.in, params.ring_dim(), 77)},
        hints{compute_hints(weights.view(), masks.view(), 2)},
        packed{std::move(pack_weights(weights.view())).value()} {}
};

struct BlindProduct {
  Matrix y;
  std::vector<double> token_scale;
};

/// No output is further from the plain product than `bound(row)`, in units of 1/D.
template <class Bound>
void expect_noise_within(const TestWeights& weights, const Matrix& x, const BlindProduct& product,
                         const Bound& bound) {
  const MatrixT<double> want = plain_product(weights, x);
  ASSERT_EQ(product.y.rows(), weights.out);
  ASSERT_EQ(product.y.cols(), x.cols());
  for (std::size_t i = 0; i < weights.out; ++i) {
    const double most = bound(i);
    for (std::size_t t = 0; t < x.cols(); ++t) {
      if (std::isinf(product.token_scale[t])) {  // a zero column comes back without noise
        ASSERT_EQ(product.y(i, t), 0) << i << ' ' << t;
        continue;
      }
      const double noise = static_cast<double>(product.y(i, t)) - want(i, t);
      ASSERT_LE(std::fabs(noise) * product.token_scale[t], most) << i << ' ' << t;
    }
  }
}

/// multiply, decrypt.
inline BlindProduct finish_product(const Params& params, const Deployment& deployment,
                                   EncryptedTile tile) {
  const std::size_t tokens = tile.token_scale.size();
  const auto answer = deployment.packed->multiply(tile.body, tokens, 2, params.wire());
  auto y = decrypt_tile(params, deployment.hints.view(), answer.value(), tile.token_scale,
                        std::move(tile.key));
  return {std::move(y).value(), std::move(tile.token_scale)};
}

/// encrypt, multiply, decrypt.
inline BlindProduct blind_product(const Params& params, const Deployment& deployment,
                                  const TestWeights& weights, ConstMatrixView x,
                                  RandomSource& random) {
  auto tile = encrypt_tile(params, deployment.masks.view(), weights.bounds(), x,
                           OneTimeSecret::sample(params, random), random);
  return finish_product(params, deployment, std::move(tile).value());
}

inline BlindProduct blind_product(const Params& params, const TestWeights& weights,
                                  ConstMatrixView x, RandomSource& random) {
  return blind_product(params, Deployment{params, weights}, weights, x, random);
}

}  // namespace hippocrypt::crypto
