#include "model/core/ops.hpp"

#include <algorithm>
#include <cmath>
#include <complex>
#include <vector>

#include "base/parallel.hpp"
#include "base/wide_loops.hpp"
#include "model/core/numeric.hpp"
#include "model/core/row_kernels.hpp"

namespace hippocrypt::model {
namespace {

/// Calls body(row, values) for stretches that cover a matrix of this shape. If all matrices are
/// dense, a stretch has many rows, which keeps the vectors full for a few tokens too.
template <class Body>
void for_each_stretch(std::size_t rows, std::size_t cols, bool is_dense, std::size_t threads,
                      const Body& body) {
  run_ranges(rows, rows_a_piece(cols), threads, [&](std::size_t begin, std::size_t count) {
    if (is_dense) return body(begin, count * cols);
    for (std::size_t r = begin; r < begin + count; ++r) body(r, cols);
  });
}

template <class... Views>
bool are_dense(const Views&... views) {
  return ((views.stride() == views.cols()) && ...);
}

template <class T>
void normalise(ConstMatrixViewT<T> x, std::span<const T> gain, std::span<const T> inverse_rms,
               MatrixViewT<T> y) {
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const T* const in = x.row(r).data();
    T* const out = y.row(r).data();
    const T g = gain[r];
    for (std::size_t t = 0; t < x.cols(); ++t) out[t] = g * (in[t] * inverse_rms[t]);
  }
}

template <class T>
void inverse_root_mean_squares(ConstMatrixViewT<T> x, double epsilon, std::span<T> inverse_rms) {
  const std::size_t tokens = x.cols();
  T* const sum = inverse_rms.data();
  std::fill_n(sum, tokens, T{});
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const T* const in = x.row(r).data();
    for (std::size_t t = 0; t < tokens; ++t) sum[t] += in[t] * in[t];
  }
  const T scale = T{1} / from_double<T>(static_cast<double>(x.rows()));
  const T shift = from_double<T>(epsilon);
  // The last term is NaN where the squares overflow. Such a token would otherwise become zero, and
  // nobody would notice that the model has diverged.
  for (std::size_t t = 0; t < tokens; ++t) {
    sum[t] = T{1} / std::sqrt(sum[t] * scale + shift) + sum[t] * T{};
  }
}

}  // namespace

template <class T>
void rms_norm_forward(ConstMatrixViewT<T> x, std::span<const T> gain, double epsilon,
                      MatrixViewT<T> y, std::span<T> inverse_rms, std::size_t threads) {
  HIPPOCRYPT_CHECK(gain.size() == x.rows() && inverse_rms.size() == x.cols());
  HIPPOCRYPT_CHECK(y.rows() == x.rows() && y.cols() == x.cols());
  run_ranges(x.cols(), columns_a_piece(x.cols(), threads), threads,
             [&](std::size_t begin, std::size_t count) {
               const auto columns = x.columns(begin, count);
               const auto inverse = inverse_rms.subspan(begin, count);
               with_wide_vectors(count, [&] {
                 inverse_root_mean_squares<T>(columns, epsilon, inverse);
                 normalise<T>(columns, gain, inverse, y.columns(begin, count));
               });
             });
}

template <class T>
void rms_norm_apply(ConstMatrixViewT<T> x, std::span<const T> gain, std::span<const T> inverse_rms,
                    MatrixViewT<T> y, std::size_t threads) {
  HIPPOCRYPT_CHECK(gain.size() == x.rows() && inverse_rms.size() == x.cols());
  HIPPOCRYPT_CHECK(y.rows() == x.rows() && y.cols() == x.cols());
  run_ranges(x.cols(), columns_a_piece(x.cols(), threads), threads,
             [&](std::size_t begin, std::size_t count) {
               normalise<T>(x.columns(begin, count), gain, inverse_rms.subspan(begin, count),
                            y.columns(begin, count));
             });
}

namespace {

template <class T>
void denormalise(ConstMatrixViewT<T> x, std::span<const T> gain, std::span<const T> inverse_rms,
                 ConstMatrixViewT<T> dy, MatrixViewT<T> dx, std::span<T> dgain) {
  const std::size_t tokens = x.cols();
  // dx = inv·(g∘dy) − x·inv³/features·⟨g∘dy, x⟩.
  std::vector<T> inner(tokens);
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const T* const in = x.row(r).data();
    const T* const d = dy.row(r).data();
    const T g = gain[r];
    for (std::size_t t = 0; t < tokens; ++t) inner[t] += g * (d[t] * in[t]);
    if (dgain.empty()) continue;
    WideT<T> sum{};
    for (std::size_t t = 0; t < tokens; ++t) {
      sum += static_cast<WideT<T>>(d[t] * (in[t] * inverse_rms[t]));
    }
    dgain[r] += static_cast<T>(sum);
  }
  const T scale = T{1} / from_double<T>(static_cast<double>(x.rows()));
  for (std::size_t t = 0; t < tokens; ++t) {
    inner[t] *= scale * (inverse_rms[t] * (inverse_rms[t] * inverse_rms[t]));
  }
  for (std::size_t r = 0; r < x.rows(); ++r) {
    const T* const in = x.row(r).data();
    const T* const d = dy.row(r).data();
    T* const out = dx.row(r).data();
    const T g = gain[r];
    for (std::size_t t = 0; t < tokens; ++t) {
      out[t] += g * (d[t] * inverse_rms[t]) - in[t] * inner[t];
    }
  }
}

}  // namespace

template <class T>
void rms_norm_backward(ConstMatrixViewT<T> x, std::span<const T> gain,
                       std::span<const T> inverse_rms, ConstMatrixViewT<T> dy, MatrixViewT<T> dx,
                       std::span<T> dgain, std::size_t threads) {
  HIPPOCRYPT_CHECK(gain.size() == x.rows() && inverse_rms.size() == x.cols());
  HIPPOCRYPT_CHECK(dy.rows() == x.rows() && dy.cols() == x.cols());
  HIPPOCRYPT_CHECK(dx.rows() == x.rows() && dx.cols() == x.cols());
  HIPPOCRYPT_CHECK(dgain.empty() || dgain.size() == x.rows());
  if (!dgain.empty()) return denormalise<T>(x, gain, inverse_rms, dy, dx, dgain);
  run_ranges(x.cols(), columns_a_piece(x.cols(), threads), threads,
             [&](std::size_t begin, std::size_t count) {
               denormalise<T>(x.columns(begin, count), gain, inverse_rms.subspan(begin, count),
                              dy.columns(begin, count), dx.columns(begin, count), {});
             });
}

template <class T>
void gated_forward(Activation activation, ConstMatrixViewT<T> gate, ConstMatrixViewT<T> up,
                   MatrixViewT<T> out, std::size_t threads) {
  HIPPOCRYPT_CHECK(gate.rows() == out.rows() && gate.cols() == out.cols());
  if (up.rows() == 0) {
    const std::vector<T> ones(gate.cols(), T{1});
    return for_each_stretch(
        gate.rows(), gate.cols(), false, threads, [&](std::size_t r, std::size_t count) {
          row_kernels::gated(activation, &gate(r, 0), ones.data(), &out(r, 0), count);
        });
  }
  HIPPOCRYPT_CHECK(gate.rows() == up.rows() && gate.cols() == up.cols());
  for_each_stretch(gate.rows(), gate.cols(), are_dense(gate, up, out), threads,
                   [&](std::size_t r, std::size_t count) {
                     row_kernels::gated(activation, gate.row(r).data(), up.row(r).data(),
                                        out.row(r).data(), count);
                   });
}

template <class T>
void gated_backward(Activation activation, ConstMatrixViewT<T> gate, ConstMatrixViewT<T> up,
                    ConstMatrixViewT<T> dout, MatrixViewT<T> dgate, MatrixViewT<T> dup,
                    std::size_t threads) {
  HIPPOCRYPT_CHECK(gate.rows() == dout.rows() && gate.cols() == dout.cols());
  HIPPOCRYPT_CHECK(gate.rows() == dgate.rows() && gate.cols() == dgate.cols());
  if (up.rows() == 0) {
    const std::vector<T> ones(gate.cols(), T{1});
    return for_each_stretch(
        gate.rows(), gate.cols(), false, threads, [&](std::size_t r, std::size_t count) {
          std::vector<T> unused(count);
          row_kernels::gated_backward(activation, &gate(r, 0), ones.data(), &dout(r, 0),
                                      &dgate(r, 0), unused.data(), count);
        });
  }
  HIPPOCRYPT_CHECK(gate.rows() == up.rows() && gate.cols() == up.cols());
  HIPPOCRYPT_CHECK(gate.rows() == dup.rows() && gate.cols() == dup.cols());
  for_each_stretch(gate.rows(), gate.cols(), are_dense(gate, up, dout, dgate, dup), threads,
                   [&](std::size_t r, std::size_t count) {
                     row_kernels::gated_backward(activation, gate.row(r).data(), up.row(r).data(),
                                                 dout.row(r).data(), dgate.row(r).data(),
                                                 dup.row(r).data(), count);
                   });
}

#define HIPPOCRYPT_INSTANTIATE(T)                                                                 \
  template void rms_norm_forward<T>(ConstMatrixViewT<T>, std::span<const T>, double,              \
                                    MatrixViewT<T>, std::span<T>, std::size_t);                   \
  template void rms_norm_apply<T>(ConstMatrixViewT<T>, std::span<const T>, std::span<const T>,    \
                                  MatrixViewT<T>, std::size_t);                                   \
  template void rms_norm_backward<T>(ConstMatrixViewT<T>, std::span<const T>, std::span<const T>, \
                                     ConstMatrixViewT<T>, MatrixViewT<T>, std::span<T>,           \
                                     std::size_t);                                                \
  template void gated_forward<T>(Activation, ConstMatrixViewT<T>, ConstMatrixViewT<T>,            \
                                 MatrixViewT<T>, std::size_t);                                    \
  template void gated_backward<T>(Activation, ConstMatrixViewT<T>, ConstMatrixViewT<T>,           \
                                  ConstMatrixViewT<T>, MatrixViewT<T>, MatrixViewT<T>,            \
                                  std::size_t);
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
