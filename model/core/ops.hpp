#pragma once
// The element-wise parts of a Llama block, forward and backward. Activations are (features,
// tokens); inner loops run along tokens, so they vectorise without reassociating any sum. Work is
// split over `threads` where they are given; results do not depend on it. Instantiated for float,
// double and complex<double>.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/matrix.hpp"
#include "model/core/batch.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::model {

/// Returns how many of `columns` a thread takes at a time. No sum crosses columns, so any split
/// gives the same bits.
inline std::size_t columns_a_piece(std::size_t columns, std::size_t threads) {
  return std::min<std::size_t>(288, (columns / (16 * threads) + 1) * 16);
}
/// Returns how many rows of `columns` values are worth waking a thread for.
inline std::size_t rows_a_piece(std::size_t columns) { return 16384 / (columns + 1) + 1; }

/// y[:,t] = gain ∘ x[:,t] / sqrt(mean(x[:,t]²) + epsilon) (Zhang and Sennrich 2019).
/// x, y (features, tokens), gain (features); inverse_rms (tokens) receives what the backward needs.
template <class T>
void rms_norm_forward(ConstMatrixViewT<T> x, std::span<const T> gain, double epsilon,
                      MatrixViewT<T> y, std::span<T> inverse_rms, std::size_t threads = 1);

/// The same y from an inverse_rms that is known already.
template <class T>
void rms_norm_apply(ConstMatrixViewT<T> x, std::span<const T> gain, std::span<const T> inverse_rms,
                    MatrixViewT<T> y, std::size_t threads = 1);

/// dx += the gradient with respect to x. dgain += the gradient with respect to the gains, unless
/// dgain is empty (with gains it takes one thread).
template <class T>
void rms_norm_backward(ConstMatrixViewT<T> x, std::span<const T> gain,
                       std::span<const T> inverse_rms, ConstMatrixViewT<T> dy, MatrixViewT<T> dx,
                       std::span<T> dgain, std::size_t threads = 1);

/// out = f(gate)·up, f being `activation`; all (ffn, tokens). An `up` without rows stands for ones.
/// `out` may be `gate`.
template <class T>
void gated_forward(Activation activation, ConstMatrixViewT<T> gate, ConstMatrixViewT<T> up,
                   MatrixViewT<T> out, std::size_t threads = 1);
/// dgate and dup, which has the shape of up, are overwritten.
template <class T>
void gated_backward(Activation activation, ConstMatrixViewT<T> gate, ConstMatrixViewT<T> up,
                    ConstMatrixViewT<T> dout, MatrixViewT<T> dgate, MatrixViewT<T> dup,
                    std::size_t threads = 1);

}  // namespace hippocrypt::model
