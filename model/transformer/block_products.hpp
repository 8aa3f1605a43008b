#pragma once
// One block's products: the oracle's plus the adapter's. It is internal to the block.

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/parallel.hpp"
#include "model/core/norm.hpp"
#include "model/transformer/block.hpp"

namespace hippocrypt::model {

/// Each part of a product gets the adapter's terms, its bias and `then` while it is in the cache.
template <class T>
class BlockProductsT {
 public:
  BlockProductsT(const BlockContextT<T>& context, std::size_t block)
      : context_{context}, block_{block} {}

  /// The server does not know the bias, and the model may lack it.
  Result<MatrixT<T>> forward(LinearGroup group, BlockVector bias, ConstMatrixViewT<T> x,
                             std::vector<MatrixT<T>>* ax, const PartSinkT<T>& then = {}) const {
    LoraTermsT<T> terms;
    if (context_.adapter != nullptr) {
      const PhaseTimer::Span span{context_.options.timer, "adapter"};
      terms = lora_forward_terms<T>(*context_.adapter, block_, group, x, ax, threads(),
                                    context_.is_input);
    }
    const std::span<const T> biases = context_.weights.of(bias, block_);
    return multiply(false, group, x, [&](std::size_t row, std::size_t column, MatrixViewT<T> part) {
      terms.add_to(row, column, part);
      if (!biases.empty()) add_bias<T>(biases.subspan(row, part.rows()), part, 1);
      if (then) then(row, column, part);
    });
  }

  Result<MatrixT<T>> backward(LinearGroup group, ConstMatrixViewT<T> dy,
                              const BlockSinksT<T>& sinks, const PartSinkT<T>& then = {}) const {
    LoraTermsT<T> terms;
    if (context_.adapter != nullptr) {
      const PhaseTimer::Span span{context_.options.timer, "adapter"};
      terms = lora_backward_terms<T>(*context_.adapter, block_, group, dy, bdy(sinks), threads(),
                                     context_.is_input);
    }
    return multiply(true, group, dy, [&](std::size_t row, std::size_t column, MatrixViewT<T> part) {
      terms.add_to(row, column, part);
      if (then) then(row, column, part);
    });
  }

  /// Fills the tape as backward() does, where the gradient of the input is not needed.
  void tape_products(LinearGroup group, ConstMatrixViewT<T> dy, const BlockSinksT<T>& sinks) const {
    if (context_.adapter == nullptr) return;
    const PhaseTimer::Span span{context_.options.timer, "adapter"};
    lora_backward<T>(*context_.adapter, block_, group, dy, nullptr, bdy(sinks), threads(),
                     context_.is_input);
  }

  /// Whether the tape wants this group's dy, and (inputs) its x.
  bool taped(LinearGroup group, const BlockSinksT<T>& sinks) const {
    return sinks.tape != nullptr && adapts(*context_.adapter, group);
  }
  bool inputs_taped(LinearGroup group, const BlockSinksT<T>& sinks) const {
    return sinks.tape_inputs && taped(group, sinks);
  }

 private:
  std::size_t threads() const { return context_.options.threads; }
  static std::vector<MatrixT<T>>* bdy(const BlockSinksT<T>& sinks) {
    return sinks.tape != nullptr && sinks.tape_products ? &sinks.tape->bdy : nullptr;
  }

  Result<MatrixT<T>> multiply(bool is_backward, LinearGroup group, ConstMatrixViewT<T> x,
                              const PartSinkT<T>& finish) const {
    const LinearSite site{static_cast<std::uint32_t>(block_), group};
    LinearOracleT<T>& oracle = context_.oracle;
    if (oracle.offers_parts()) return oracle.multiply_in_parts(is_backward, site, x, finish);
    HIPPOCRYPT_TRY(MatrixT<T> y, is_backward ? oracle.backward(site, x) : oracle.forward(site, x));
    const ModelConfig& config = context_.config;
    const std::size_t rows = is_backward ? config.in_features(group) : config.out_features(group);
    if (y.rows() != rows || y.cols() != x.cols()) {
      return Error{Errc::mismatch,
                   fmt::format("the backend answered layer {} {} with {} x {} instead of {} x {}",
                               block_, to_string(group), y.rows(), y.cols(), rows, x.cols())};
    }
    const PhaseTimer::Span span{context_.options.timer, "elementwise"};
    run_ranges(rows, (rows_a_piece(y.cols()) + 63) / 64 * 64, threads(),
               [&](std::size_t row, std::size_t count) {
                 finish(row, 0, y.view().row_block(row, count));
               });
    return y;
  }

  const BlockContextT<T>& context_;
  std::size_t block_;
};

}  // namespace hippocrypt::model
