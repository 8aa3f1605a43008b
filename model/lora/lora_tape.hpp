#pragma once
// Forward and backward of the adapters of one group, and the tape from which the gradient of any
// range of tokens can be cut (unit_gradient.hpp). Sequences are isolated from each other, so one
// backward over a packed batch holds the gradient of every unit: dB = s·Σ_t g_t·(A·x_t)ᵀ, dA =
// s·Σ_t (Bᵀ·g_t)·x_tᵀ, and dR = s·Σ_t (Pᵀ·g_t)·(A·x_t)ᵀ where B = P·R, over the unit's own tokens,
// with g = dL/dy.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "model/core/batch.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::model {

/// Marks the tokens that an activated adapter leaves unchanged. It is empty, or has one entry for
/// each column.
using InputMask = std::span<const std::uint8_t>;

/// What one block leaves behind; columns are the tokens of the batch. Indexed by group, or by the
/// adapter's target index. Groups without an adapted matrix stay empty.
template <class T>
struct LoraBlockTapeT {
  std::array<MatrixT<T>, linear_group_count> dy;  ///< (out of the group, tokens)
  std::array<MatrixT<T>, linear_group_count>
      x;                       ///< (in of the group, tokens); only if A is trained
  std::vector<MatrixT<T>> ax;  ///< s·A·x (rank, tokens)
  /// s·Bᵀ·dy (rank, tokens), if A is trained; Pᵀ·dy, if the core is.
  std::vector<MatrixT<T>> bdy;
};

template <class T>
struct LoraTapeT {
  Trainable trainable = Trainable::b_only;
  std::size_t rank = 0;
  std::vector<LoraTargetShape> shapes;    ///< as in the adapter
  std::vector<LoraBlockTapeT<T>> blocks;  ///< from the adapter's first block on
};
using LoraTape = LoraTapeT<float>;

/// What the adapted matrices of a group add to its product, so that it can be added part by part.
template <class T>
struct LoraTermsT {
  struct Term {
    ConstMatrixViewT<T> factor;  ///< B, or in the backward pass A
    std::size_t row_begin;
    MatrixT<T> product;  ///< (rank, tokens)
  };
  bool is_backward = false;
  std::vector<Term> terms = {};

  void add_to(std::size_t row, std::size_t column, MatrixViewT<T> part) const;
};

/// These return what lora_forward and lora_backward add, and store the same.
template <class T>
LoraTermsT<T> lora_forward_terms(const LoraAdapterT<T>& adapter, std::size_t block,
                                 LinearGroup group, ConstMatrixViewT<T> x,
                                 std::vector<MatrixT<T>>* ax, std::size_t threads,
                                 InputMask is_input = {});
template <class T>
LoraTermsT<T> lora_backward_terms(const LoraAdapterT<T>& adapter, std::size_t block,
                                  LinearGroup group, ConstMatrixViewT<T> dy,
                                  std::vector<MatrixT<T>>* bdy, std::size_t threads,
                                  InputMask is_input = {});

/// y += s·B·A·x for every adapted matrix of `group`. y (out of the group, tokens), x (in, tokens).
/// Stores s·A·x of each in ax unless that is null. A matrix whose B is all zero leaves y bit for
/// bit as it was.
template <class T>
void lora_forward(const LoraAdapterT<T>& adapter, std::size_t block, LinearGroup group,
                  ConstMatrixViewT<T> x, MatrixViewT<T> y, std::vector<MatrixT<T>>* ax,
                  std::size_t threads = 1, InputMask is_input = {});

/// dx += s·Aᵀ·Bᵀ·dy for every adapted matrix of `group`, unless dx is null. Stores s·Bᵀ·dy in bdy,
/// or Pᵀ·dy of an adapter with a core, unless that is null.
template <class T>
void lora_backward(const LoraAdapterT<T>& adapter, std::size_t block, LinearGroup group,
                   ConstMatrixViewT<T> dy, MatrixViewT<T>* dx, std::vector<MatrixT<T>>* bdy,
                   std::size_t threads = 1, InputMask is_input = {});

/// Whether any matrix of `group` is adapted.
template <class T>
bool adapts(const LoraAdapterT<T>& adapter, LinearGroup group);

}  // namespace hippocrypt::model
