#pragma once
// Results and matrices as tests make and compare them.

#include <algorithm>
#include <cmath>
#include <optional>

#include "base/matrix.hpp"
#include "base/random.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Why it failed, or nothing if it did not.
template <class T>
std::optional<Errc> errc_of(const Result<T>& result) {
  return result ? std::nullopt : std::optional{result.error().code};
}

inline Matrix normal_matrix(std::size_t rows, std::size_t cols, std::uint64_t seed,
                            std::string_view purpose = "activations") {
  SeededSequence sequence{seed, purpose};
  Matrix x{rows, cols};
  for (float& value : x.values()) value = static_cast<float>(sequence.normal());
  return x;
}

template <class T>
bool same_values(const MatrixT<T>& a, const MatrixT<T>& b) {
  return a.rows() == b.rows() && std::ranges::equal(a.values(), b.values());
}

/// The norm of the difference over the norm of `want`.
inline double relative_error(ConstMatrixView got, ConstMatrixView want) {
  double difference = 0, size = 0;
  for (std::size_t r = 0; r < want.rows(); ++r) {
    for (std::size_t c = 0; c < want.cols(); ++c) {
      difference += std::pow(double{got(r, c)} - double{want(r, c)}, 2);
      size += std::pow(double{want(r, c)}, 2);
    }
  }
  return std::sqrt(difference / size);
}

}  // namespace hippocrypt
