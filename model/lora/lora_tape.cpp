#include "model/lora/lora_tape.hpp"

#include <algorithm>
#include <complex>
#include <utility>

#include "base/gemm/gemm.hpp"
#include "base/parallel.hpp"
#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"

namespace hippocrypt::model {
namespace {

template <class T>
bool all_zero(const MatrixT<T>& matrix) {
  if (matrix.size() > 0 && matrix.values().front() != T{}) return false;
  unsigned has_other = 0;  // A loop without an exit is vectorized.
  for (const T& value : matrix.values()) has_other |= value == T{} ? 0U : 1U;
  return has_other == 0;
}

template <class T>
void scale_values(MatrixViewT<T> matrix, T scale) {
  for (std::size_t r = 0; r < matrix.rows(); ++r) {
    for (T& value : matrix.row(r)) value *= scale;
  }
}

/// Returns the columns of a piece of work. Only the products of floats may be split in any way.
template <class T>
std::size_t adapter_columns(std::size_t columns, std::size_t threads) {
  return columns_a_piece(columns, std::is_same_v<T, float> ? threads : 1);
}

template <class T>
void clear_columns(MatrixT<T>& product, InputMask is_input) {
  if (is_input.empty()) return;
  HIPPOCRYPT_CHECK(is_input.size() == product.cols());
  for (std::size_t r = 0; r < product.rows(); ++r) {
    for (std::size_t t = 0; t < product.cols(); ++t) {
      if (is_input[t] != 0) product(r, t) = T{};
    }
  }
}

}  // namespace

template <class T>
void LoraTermsT<T>::add_to(std::size_t row, std::size_t column, MatrixViewT<T> part) const {
  for (const auto& [factor, row_begin, product] : terms) {
    const std::size_t begin = std::max(row, row_begin);
    const std::size_t end =
        std::min(row + part.rows(), row_begin + (is_backward ? factor.cols() : factor.rows()));
    if (begin >= end) continue;
    gemm<T>(is_backward ? Transpose::yes : Transpose::no,
            is_backward ? factor.columns(begin, end - begin)
                        : factor.row_block(begin - row_begin, end - begin),
            Transpose::no, product.view().columns(column, part.cols()),
            part.row_block(begin - row, end - begin), true);
  }
}

template <class T>
LoraTermsT<T> lora_forward_terms(const LoraAdapterT<T>& adapter, std::size_t block,
                                 LinearGroup group, ConstMatrixViewT<T> x,
                                 std::vector<MatrixT<T>>* ax, std::size_t threads,
                                 InputMask is_input) {
  LoraTermsT<T> added;
  for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
    const LoraTargetShape& shape = adapter.shapes()[i];
    const auto& factors = adapter.at(block, i);
    if (shape.group != group) continue;
    const bool silent = all_zero(factors.b);
    if (silent && ax == nullptr) continue;
    MatrixT<T> product = MatrixT<T>::for_overwrite(adapter.config().rank(), x.cols());
    run_ranges(x.cols(), adapter_columns<T>(x.cols(), threads), threads,
               [&](std::size_t begin, std::size_t count) {
                 const MatrixViewT<T> part = product.view().columns(begin, count);
                 gemm<T>(Transpose::no, factors.a, Transpose::no, x.columns(begin, count), part);
                 scale_values(part, adapter.scale());
               });
    clear_columns(product, is_input);
    if (ax != nullptr) ax->at(i) = product;
    if (!silent) added.terms.push_back({factors.b.view(), shape.row_begin, std::move(product)});
  }
  return added;
}

template <class T>
LoraTermsT<T> lora_backward_terms(const LoraAdapterT<T>& adapter, std::size_t block,
                                  LinearGroup group, ConstMatrixViewT<T> dy,
                                  std::vector<MatrixT<T>>* bdy, std::size_t threads,
                                  InputMask is_input) {
  LoraTermsT<T> added{true};
  for (std::size_t i = 0; i < adapter.shapes().size(); ++i) {
    const LoraTargetShape& shape = adapter.shapes()[i];
    if (shape.group != group) continue;
    const auto& factors = adapter.at(block, i);
    const std::size_t rank = adapter.config().rank();
    const bool has_core = factors.core.size() > 0;
    MatrixT<T> product = MatrixT<T>::for_overwrite(rank, dy.cols());
    MatrixT<T> projected = MatrixT<T>::for_overwrite(has_core ? rank : 0, dy.cols());
    const auto project = [&](std::size_t begin, std::size_t count) {
      const MatrixViewT<T> part = product.view().columns(begin, count);
      const auto dy_part = dy.row_block(shape.row_begin, shape.out).columns(begin, count);
      if (has_core) {
        const MatrixViewT<T> onto_basis = projected.view().columns(begin, count);
        gemm<T>(Transpose::yes, factors.basis, Transpose::no, dy_part, onto_basis);
        gemm<T>(Transpose::yes, factors.core, Transpose::no, onto_basis, part);
      } else {
        gemm<T>(Transpose::yes, factors.b, Transpose::no, dy_part, part);
      }
      scale_values(part, adapter.scale());
    };
    run_ranges(dy.cols(), adapter_columns<T>(dy.cols(), threads), threads, project);
    clear_columns(product, is_input);
    clear_columns(projected, is_input);
    if (bdy != nullptr) bdy->at(i) = has_core ? projected : product;
    added.terms.push_back({factors.a.view(), 0, std::move(product)});
  }
  return added;
}

template <class T>
void lora_forward(const LoraAdapterT<T>& adapter, std::size_t block, LinearGroup group,
                  ConstMatrixViewT<T> x, MatrixViewT<T> y, std::vector<MatrixT<T>>* ax,
                  std::size_t threads, InputMask is_input) {
  lora_forward_terms(adapter, block, group, x, ax, threads, is_input).add_to(0, 0, y);
}

template <class T>
void lora_backward(const LoraAdapterT<T>& adapter, std::size_t block, LinearGroup group,
                   ConstMatrixViewT<T> dy, MatrixViewT<T>* dx, std::vector<MatrixT<T>>* bdy,
                   std::size_t threads, InputMask is_input) {
  if (dx == nullptr && bdy == nullptr) return;
  const LoraTermsT<T> terms =
      lora_backward_terms(adapter, block, group, dy, bdy, threads, is_input);
  if (dx != nullptr) terms.add_to(0, 0, *dx);
}

template <class T>
bool adapts(const LoraAdapterT<T>& adapter, LinearGroup group) {
  return std::any_of(adapter.shapes().begin(), adapter.shapes().end(),
                     [&](const LoraTargetShape& shape) { return shape.group == group; });
}

// NOLINTBEGIN(bugprone-macro-parentheses): a template argument cannot stand in parentheses.
#define HIPPOCRYPT_INSTANTIATE(T)                                                                 \
  template struct LoraTermsT<T>;                                                                  \
  template LoraTermsT<T> lora_forward_terms<T>(const LoraAdapterT<T>&, std::size_t, LinearGroup,  \
                                               ConstMatrixViewT<T>, std::vector<MatrixT<T>>*,     \
                                               std::size_t, InputMask);                           \
  template LoraTermsT<T> lora_backward_terms<T>(const LoraAdapterT<T>&, std::size_t, LinearGroup, \
                                                ConstMatrixViewT<T>, std::vector<MatrixT<T>>*,    \
                                                std::size_t, InputMask);                          \
  template void lora_forward<T>(const LoraAdapterT<T>&, std::size_t, LinearGroup,                 \
                                ConstMatrixViewT<T>, MatrixViewT<T>, std::vector<MatrixT<T>>*,    \
                                std::size_t, InputMask);                                          \
  template void lora_backward<T>(const LoraAdapterT<T>&, std::size_t, LinearGroup,                \
                                 ConstMatrixViewT<T>, MatrixViewT<T>*, std::vector<MatrixT<T>>*,  \
                                 std::size_t, InputMask);                                         \
  template bool adapts<T>(const LoraAdapterT<T>&, LinearGroup);
// NOLINTEND(bugprone-macro-parentheses)
HIPPOCRYPT_FOR_EACH_SCALAR(HIPPOCRYPT_INSTANTIATE)
#undef HIPPOCRYPT_INSTANTIATE

}  // namespace hippocrypt::model
