#include "model/core/norm.hpp"

#include <type_traits>

#include "base/parallel.hpp"
#include "base/wide_loops.hpp"
#include "model/core/column_kernels.hpp"
#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"

namespace hippocrypt::model {
namespace {

/// Returns x less the mean of each column. This map is its own adjoint.
template <class T>
MatrixT<T> centred(const MatrixT<T>& x, std::size_t threads) {
  MatrixT<T> y = MatrixT<T>::for_overwrite(x.rows(), x.cols());
  const auto centre = [&](std::size_t begin, std::size_t count) {
    std::vector<T> mean(count);
    for (std::size_t r = 0; r < x.rows(); ++r) {
      const T* const in = &x(r, begin);
      for (std::size_t t = 0; t < count; ++t) mean[t] += in[t];
    }
    for (T& sum : mean) sum /= from_double<T>(static_cast<double>(x.rows()));
    for (std::size_t r = 0; r < x.rows(); ++r) {
      const T* const in = &x(r, begin);
      T* const out = &y(r, begin);
      for (std::size_t t = 0; t < count; ++t) out[t] = in[t] - mean[t];
    }
  };
  run_ranges(x.cols(), columns_a_piece(x.cols(), threads), threads,
             [&](std::size_t begin, std::size_t count) {
               with_wide_vectors(count, [&] { centre(begin, count); });
             });
  return y;
}

/// Calls body(shape, first column) for pieces of x.
template <class Body>
void for_column_pieces(const Matrix& x, std::size_t threads, const Body& body) {
  run_ranges(x.cols(), columns_a_piece(x.cols(), threads), threads,
             [&](std::size_t begin, std::size_t count) {
               body(column_kernels::Shape{x.rows(), count, x.cols()}, begin);
             });
}

}  // namespace

template <class T>
void add_bias(std::span<const T> bias, MatrixViewT<T> y, std::size_t threads) {
  if (bias.empty()) return;
  HIPPOCRYPT_CHECK(bias.size() == y.rows());
  run_ranges(y.rows(), rows_a_piece(y.cols()), threads, [&](std::size_t begin, std::size_t count) {
    if constexpr (std::is_same_v<T, float>) {
      column_kernels::chosen().add_bias({count, y.cols(), y.stride()}, &bias[begin], &y(begin, 0));
    } else {
      for (std::size_t r = begin; r < begin + count; ++r) {
        for (T& value : y.row(r)) value += bias[r];
      }
    }
  });
}

template <class T>
void add_matrix(const MatrixT<T>& from, MatrixT<T>& to, std::size_t threads) {
  HIPPOCRYPT_CHECK(from.rows() == to.rows() && from.cols() == to.cols());
  run_ranges(to.size(), rows_a_piece(0), threads, [&](std::size_t begin, std::size_t count) {
    const T* const in = from.data() + begin;
    T* const out = to.data() + begin;
    with_wide_vectors(count, [&] {
      for (std::size_t i = 0; i < count; ++i) out[i] += in[i];
    });
  });
}

template <class T>
MatrixT<T> StreamNormT<T>::forward(const MatrixT<T>& x, std::vector<T>& inverse_rms) const {
  if (gain.empty()) return x;
  inverse_rms.resize(x.cols());
  const bool centres = config->is_encoder();
  if constexpr (std::is_same_v<T, float>) {
    if (centres) {
      HIPPOCRYPT_CHECK(gain.size() == x.rows() && (bias.empty() || bias.size() == x.rows()));
      Matrix y = Matrix::for_overwrite(x.rows(), x.cols());
      for_column_pieces(x, threads, [&](column_kernels::Shape shape, std::size_t at) {
        column_kernels::chosen().layer_norm(
            {shape, &x(0, at), gain.data(), bias.empty() ? nullptr : bias.data(),
             static_cast<float>(config->rms_epsilon), &y(0, at), &inverse_rms[at]});
      });
      return y;
    }
  }
  MatrixT<T> y = centres ? centred(x, threads) : MatrixT<T>::for_overwrite(x.rows(), x.cols());
  rms_norm_forward<T>(centres ? y : x, gain, config.stream_epsilon(), y.view(), inverse_rms,
                      threads);
  add_bias<T>(bias, y.view(), threads);
  return y;
}

template <class T>
MatrixT<T> StreamNormT<T>::repeat(const MatrixT<T>& x, const std::vector<T>& inverse_rms) const {
  if (gain.empty()) return x;
  const bool centres = config->is_encoder();
  MatrixT<T> y = centres ? centred(x, threads) : MatrixT<T>::for_overwrite(x.rows(), x.cols());
  rms_norm_apply<T>(centres ? y : x, gain, inverse_rms, y.view(), threads);
  add_bias<T>(bias, y.view(), threads);
  return y;
}

template <class T>
void StreamNormT<T>::backward(const MatrixT<T>& x, const std::vector<T>& inverse_rms,
                              const MatrixT<T>& dy, MatrixT<T>& dx, std::span<T> dgain) const {
  if (gain.empty()) return add_matrix(dy, dx, threads);
  if (!config->is_encoder()) {
    return rms_norm_backward<T>(x, gain, inverse_rms, dy, dx.view(), dgain, threads);
  }
  if constexpr (std::is_same_v<T, float>) {
    if (dgain.empty()) {
      HIPPOCRYPT_CHECK(dy.size() == x.size() && dx.size() == x.size());
      return for_column_pieces(x, threads, [&](column_kernels::Shape shape, std::size_t at) {
        column_kernels::chosen().layer_norm_backward(
            {shape, &x(0, at), gain.data(), &inverse_rms.at(at), &dy(0, at), &dx(0, at)});
      });
    }
  }
  MatrixT<T> dcentred{x.rows(), x.cols()};
  rms_norm_backward<T>(centred(x, threads), gain, inverse_rms, dy, dcentred.view(), dgain, threads);
  add_matrix(centred(dcentred, threads), dx, threads);
}

#define HIPPOCRYPT_INSTANTIATE(T)                                             \
  template struct StreamNormT<T>;                                             \
  template void add_bias<T>(std::span<const T>, MatrixViewT<T>, std::size_t); \
  template void add_matrix<T>(const MatrixT<T>&, MatrixT<T>&, std::size_t);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
