#pragma once
// Rotary position embeddings of queries and keys, forward and backward.

#include <span>

#include "base/matrix.hpp"
#include "model/core/batch.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::model {

/// Radians by which pair `pair` of a head turns a position, stretched by rope_scaling.
double rope_frequency(const ModelLiteral& config, std::size_t pair);

/// Cosines and sines of the rotary embedding (Su et al. 2021), angle(i, p) =
/// p·theta^(-i/pairs), stretched by the literal's rope_scaling.
template <class T>
class RopeTableT {
 public:
  /// For positions [0, positions).
  RopeTableT(const ModelLiteral& literal, std::size_t positions);
  std::size_t head_dim() const { return head_dim_; }
  std::size_t half() const { return cosine_.rows(); }
  std::span<const T> cosine(std::size_t pair) const { return cosine_.row(pair); }
  std::span<const T> sine(std::size_t pair) const { return sine_.row(pair); }

 private:
  std::size_t head_dim_;
  MatrixT<T> cosine_, sine_;  ///< (rotated pairs, positions)
};

enum class RopeDirection : bool { forward, backward };

/// The tables of all blocks: those with a sliding window may have frequencies of their own.
template <class T>
class BlockRopesT {
 public:
  /// `config` must outlive it.
  BlockRopesT(const ModelConfig& config, std::size_t positions);

  /// Applies to x, which holds the queries and below them the keys, all that depends on positions
  /// in this block. It rotates the pairs (i, i + pairs) of every head, as transformers does. A
  /// sequence's positions start at its `past`, and dummies keep their values. The backward
  /// direction is the transpose, for the gradients.
  void apply(RopeDirection direction, std::size_t block, std::span<const SequenceSpan> sequences,
             MatrixViewT<T> x, std::size_t threads) const;

 private:
  const ModelConfig& config_;
  RopeTableT<T> whole_, windowed_;
};

}  // namespace hippocrypt::model
