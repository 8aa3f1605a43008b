#pragma once
// Plaintext LinearOracles with float activations: the reference that the others are measured
// against. A token's result depends neither on the other tokens nor on the number of threads.

#include <array>
#include <complex>
#include <cstddef>
#include <memory>
#include <vector>

#include "base/gemm/gemm.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"
#include "model/core/frozen_weights.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// Returns the error of a local product whose input has NaN or infinity.
Error not_finite_input(LinearSite site, Transpose transpose);

/// Exact weights. Errors: not_finite (an input with NaN or
/// infinity, outside run_whole()).
template <class T>
class PlainFp32OracleT final : public LinearOracleT<T> {
 public:
  /// `weights` must outlive the oracle. threads ≥ 1.
  explicit PlainFp32OracleT(const BaseWeightsT<T>& weights, std::size_t threads = 1);
  Result<MatrixT<T>> forward(LinearSite site, ConstMatrixViewT<T> x) override;
  Result<MatrixT<T>> backward(LinearSite site, ConstMatrixViewT<T> dy) override;
  bool is_thread_safe() const override { return std::is_same_v<T, float>; }

 private:
  const BaseWeightsT<T>& weights_;
  std::size_t threads_;
};
using PlainFp32Oracle = PlainFp32OracleT<float>;

extern template class PlainFp32OracleT<float>;
extern template class PlainFp32OracleT<double>;
extern template class PlainFp32OracleT<std::complex<double>>;

/// What PlainInt8Oracles multiply by; any number of them may share one.
struct Int8Weights {
  using Blocks = std::vector<std::array<QuantizedView, linear_group_count>>;
  Blocks blocks;
};

/// Quantizes every matrix. Errors: not_finite.
Result<std::shared_ptr<const Int8Weights>> quantize_base(const BaseWeights& weights);

/// int8 weights with one scale a row, float activations; what the encrypted product computes,
/// without its noise. Large models are faster in a PackedOracle. The backward is the exact adjoint
/// of the forward. Errors: as above.
class PlainInt8Oracle final : public LinearOracle {
 public:
  /// threads ≥ 1, here and below.
  explicit PlainInt8Oracle(std::shared_ptr<const Int8Weights> weights, std::size_t threads = 1);
  /// Of quantize_base(). Errors: its.
  static Result<PlainInt8Oracle> create(const BaseWeights& weights, std::size_t threads = 1);

  Result<Matrix> forward(LinearSite site, ConstMatrixView x) override;
  Result<Matrix> backward(LinearSite site, ConstMatrixView dy) override;
  bool is_thread_safe() const override { return true; }

 private:
  const QuantizedView& at(LinearSite site) const;

  std::shared_ptr<const Int8Weights> weights_;
  std::size_t threads_;
};

}  // namespace hippocrypt::model
