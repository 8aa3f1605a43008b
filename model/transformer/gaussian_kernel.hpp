#pragma once
// Internal to attention.cpp: the weights exp(-scale·‖q - k‖²/2) in place of a softmax (Rho et al.
// 2024, arXiv:2410.02486). They need neither a maximum nor a division, and do not add up to 1.
// The exponent is computed as scale·(q·k - ‖q‖²/2 - ‖k‖²/2).

#include <array>
#include <vector>

#include "base/matrix.hpp"
#include "model/core/row_kernels.hpp"
#include "model/transformer/attention_tile.hpp"

namespace hippocrypt::model::attention {

/// ‖column‖²/2 of every column.
template <class T>
std::vector<T> half_squares(ConstMatrixViewT<T> x) {
  std::vector<T> sums(x.cols());
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const T* const row = x.row(r).data();
    for (std::size_t c = 0; c < x.cols(); ++c) sums[c] += from_double<T>(0.5) * row[c] * row[c];
  }
  return sums;
}

/// Turns the products q·k, (keys, queries), into weights; 0 where a query does not see a key.
template <class T>
void gaussian_kernel(const Tile& tile, T scale, ConstMatrixViewT<T> query, ConstMatrixViewT<T> key,
                     MatrixViewT<T> scores) {
  const std::vector<T> of_query = half_squares(query), of_key = half_squares(key);
  std::array<T, tile_queries> unused{};
  for (std::size_t k = 0; k < tile.keys(); ++k) {
    T* const row = scores.row(k).data();
    const std::size_t begin = tile.begin(k), end = tile.end(k);
    std::fill_n(row, begin, T{});
    for (std::size_t c = begin; c < end; ++c) row[c] -= of_key[k];
    row_kernels::exponentials(row + begin, of_query.data() + begin, scale, unused.data(),
                              end - begin);
    std::fill_n(row + end, tile.count - end, T{});
  }
}

/// Turns the gradient of the weights into that of the products q·k.
template <class T>
void gaussian_backward(T scale, ConstMatrixViewT<T> weights, MatrixViewT<T> gradient) {
  for (std::size_t k = 0; k < weights.rows(); ++k) {
    const T* const weight = weights.row(k).data();
    T* const row = gradient.row(k).data();
    for (std::size_t c = 0; c < weights.cols(); ++c) row[c] *= scale * weight[c];
  }
}

/// Adds what reaches queries and keys through their lengths, given the gradient of their products.
/// `dkey` may have only the last keys.
template <class T>
void add_length_gradients(ConstMatrixViewT<T> gradient, ConstMatrixViewT<T> query,
                          ConstMatrixViewT<T> key, MatrixViewT<T> dquery, MatrixViewT<T> dkey) {
  std::vector<T> of_query(query.cols()), of_key(key.cols());
  for (std::size_t k = 0; k < key.cols(); ++k) {
    const T* const row = gradient.row(k).data();
    T sum{};
    for (std::size_t c = 0; c < query.cols(); ++c) of_query[c] += row[c];
    for (std::size_t c = 0; c < query.cols(); ++c) sum += row[c];
    of_key[k] = sum;
  }
  const std::size_t past = key.cols() - dkey.cols();
  for (std::size_t r = 0; r < query.rows(); ++r) {
    for (std::size_t c = 0; c < query.cols(); ++c) dquery(r, c) -= of_query[c] * query(r, c);
    for (std::size_t k = past; k < key.cols(); ++k) dkey(r, k - past) -= of_key[k] * key(r, k);
  }
}

}  // namespace hippocrypt::model::attention
