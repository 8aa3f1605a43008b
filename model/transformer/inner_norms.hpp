#pragma once
// The norms that only some models have: of queries and keys (qk_norm), and of what attention and
// feed-forward add to the residual stream (post_norms). Internal to the block.

#include <array>
#include <cstddef>

#include "base/matrix.hpp"
#include "model/core/weights.hpp"

namespace hippocrypt::model {

/// What the backward of one of them needs.
template <class T>
struct InnerNormCacheT {
  MatrixT<T> x;            ///< (features, tokens) as it was before
  MatrixT<T> inverse_rms;  ///< (heads, tokens)
};

/// Indexed by BlockVector; empty where there is no such norm.
template <class T>
using InnerNormCachesT = std::array<InnerNormCacheT<T>, block_vectors.size()>;

/// The norms of one block. Each is over heads of as many features as it has gains: q_norm and
/// k_norm over every head, the others over all features. Where the model has no such norm, its
/// functions leave everything as it is.
template <class T>
class InnerNormsT {
 public:
  InnerNormsT(const ModelConfig& config, const ClientWeightsT<T>& weights, std::size_t block,
              std::size_t threads)
      : config_{config}, weights_{weights}, block_{block}, threads_{threads} {}

  /// Normalises x (features, tokens) in place. Fills its place in `caches` unless that is null.
  void forward(BlockVector norm, MatrixViewT<T> x, InnerNormCachesT<T>* caches) const;

  /// The gradient of what went into the norm, made in `scratch`, from that of what came out; `dy`
  /// itself where there is no norm. Adds the gradient of the gains to `gradient` unless it is null.
  const MatrixT<T>& backward(BlockVector norm, const InnerNormCachesT<T>& caches,
                             const MatrixT<T>& dy, MatrixT<T>& scratch,
                             ClientWeightsT<T>* gradient) const;
  /// The same in place, on rows of a matrix.
  void backward_in_place(BlockVector norm, const InnerNormCachesT<T>& caches, MatrixViewT<T> d,
                         ClientWeightsT<T>* gradient) const;

 private:
  MatrixT<T> input_gradient(BlockVector norm, const InnerNormCachesT<T>& caches,
                            ConstMatrixViewT<T> dy, ClientWeightsT<T>* gradient) const;

  const ModelConfig& config_;
  const ClientWeightsT<T>& weights_;
  std::size_t block_, threads_;
};

}  // namespace hippocrypt::model
