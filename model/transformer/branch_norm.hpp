#pragma once
// Joins a branch f, the attention or the feed-forward, to the residual stream: as x + f(norm(x)),
// or with norms_after as norm(x + f(x)). It is internal to the block.

#include <utility>
#include <vector>

#include "model/core/norm.hpp"
#include "model/transformer/block.hpp"

namespace hippocrypt::model {

template <class T>
class BranchNormT {
 public:
  /// `gains` is attention_norm or ffn_norm. `cache` is null if there is no backward pass.
  BranchNormT(const BlockContextT<T>& context, std::size_t block, BlockVector gains,
              BlockCacheT<T>* cache)
      : gains_{gains},
        block_{block},
        cache_{cache},
        timer_{context.options.timer},
        norm_{context.config, context.weights.of(gains, block), context.weights.of(biases(), block),
              context.options.threads} {}

  /// Returns the input of the branch, which is x itself or is made in `scratch`.
  const MatrixT<T>& enter(const MatrixT<T>& x, MatrixT<T>& scratch) const {
    if (!precedes()) return x;
    const auto timed = span();
    scratch = {};  // The allocator can then use its memory again.
    scratch = normalised(x);
    return scratch;
  }
  /// Returns that input once more, in the backward pass.
  MatrixT<T> enter_again(const MatrixT<T>& x) const {
    if (!precedes()) return x;
    const auto timed = span();
    return norm_.repeat(x, inverse_rms());
  }
  /// Turns y, the output of the branch, into the stream after it.
  void leave(const MatrixT<T>& x, MatrixT<T>& y) const {
    const auto timed = span();
    add_matrix(x, y, norm_.threads);
    if (!follows()) return;
    MatrixT<T> sum = std::exchange(y, normalised(y));
    if (cache_ != nullptr) cached_sum() = std::move(sum);
  }

  /// Turns the gradient of the stream after the branch into that of the sum.
  void leave_backward(MatrixT<T>& d) const {
    if (!follows()) return;
    const auto timed = span();
    const MatrixT<T> dy = std::exchange(d, MatrixT<T>{d.rows(), d.cols()});
    norm_.backward(cached_sum(), inverse_rms(), dy, d);
  }
  /// Adds to d what reaches x through the branch, whose input has the gradient dh.
  void enter_backward(const MatrixT<T>& x, const MatrixT<T>& dh, MatrixT<T>& d,
                      ClientWeightsT<T>* gradient) const {
    const auto timed = span();
    if (!precedes()) return add_matrix(dh, d, norm_.threads);
    std::span<T> dgain;
    if (gradient != nullptr) dgain = gradient->of(gains_).at(block_);
    norm_.backward(x, inverse_rms(), dh, d, dgain);
  }

 private:
  bool is_attention() const { return gains_ == BlockVector::attention_norm; }
  BlockVector biases() const {
    return is_attention() ? BlockVector::attention_norm_bias : BlockVector::ffn_norm_bias;
  }
  bool follows() const { return norm_.config->norms_after; }
  bool precedes() const {
    const bool reads_normalised_embeddings =
        norm_.config->is_encoder() && block_ == 0 && is_attention();
    return !follows() && !reads_normalised_embeddings;
  }
  PhaseTimer::Span span() const { return PhaseTimer::Span{timer_, "elementwise"}; }
  std::vector<T>& inverse_rms() const {
    return is_attention() ? cache_->inverse_rms_attention : cache_->inverse_rms_ffn;
  }
  MatrixT<T>& cached_sum() const {
    return cache_->inner_norms.at(static_cast<std::size_t>(gains_)).x;
  }
  MatrixT<T> normalised(const MatrixT<T>& x) const {
    std::vector<T> unused;
    return norm_.forward(x, cache_ == nullptr ? unused : inverse_rms());
  }

  BlockVector gains_;
  std::size_t block_;
  BlockCacheT<T>* cache_;
  PhaseTimer* timer_;
  StreamNormT<T> norm_;
};

}  // namespace hippocrypt::model
