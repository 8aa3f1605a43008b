#include "model/transformer/transformer.hpp"

#include <algorithm>
#include <complex>
#include <utility>
#include <vector>

#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"
#include "model/transformer/block.hpp"
#include "model/transformer/external_engine.hpp"
#include "model/transformer/head.hpp"
#include "model/transformer/spilled_cache.hpp"

namespace hippocrypt::model {
namespace {

std::size_t longest(const Batch& batch) {
  std::size_t result = 0;
  for (const SequenceSpan& span : batch.sequences) result = std::max(result, span.count);
  return result;
}

/// The tokens' embeddings, or what stands in for them (hidden, tokens).
template <class T>
MatrixT<T> embeddings_of(const Batch& batch, ConstMatrixViewT<T> embedding) {
  if (batch.inputs.size() == 0) return embed<T>(embedding, batch.tokens);
  return convert_matrix<T>(batch.inputs);
}

}  // namespace

/// One run over one batch: what the forward leaves for the backward.
template <class T>
struct TransformerT<T>::Pass {
  Pass(const TransformerT& model, const Batch& batch_in, const LoraAdapterT<T>* adapter)
      : batch{batch_in}, ropes{model.config_, longest(batch_in)}, context{model.config_,
                                                                          model.weights_,
                                                                          model.oracle_,
                                                                          adapter,
                                                                          batch_in.sequences,
                                                                          ropes,
                                                                          model.options_} {}
  Pass(const Pass&) = delete;
  Pass& operator=(const Pass&) = delete;

  enum class Keep : bool { nothing, caches };

  /// The embedded tokens after the first `blocks` blocks.
  Result<MatrixT<T>> residual_stream(std::size_t blocks) {
    HIPPOCRYPT_CHECK(batch.first_block <= std::min(blocks, first_adapted()));
    MatrixT<T> x = embeddings_of<T>(batch, context.weights.embedding_table());
    if (batch.first_block == 0) scale_embeddings<T>(context.config, x);
    for (std::size_t b = batch.first_block; b < blocks; ++b) {
      const bool keeps = !caches.empty() && b >= first_adapted();
      HIPPOCRYPT_TRY(x, block_forward<T>(context, b, std::move(x), keeps ? &caches[b] : nullptr));
      if (keeps && has_file()) HIPPOCRYPT_TRY_VOID(spilled[b].put_away(caches[b], *spill->file));
    }
    return x;
  }

  /// The input of the head (hidden, tokens).
  Result<MatrixT<T>> forward(Keep keep) {
    const std::size_t blocks = context.config->blocks;
    if (keep == Keep::caches) {
      caches.resize(blocks);
      spilled.resize(blocks);
    }
    HIPPOCRYPT_TRY(MatrixT<T> x, residual_stream(blocks));
    inverse_rms.resize(x.cols());
    MatrixT<T> h{x.rows(), x.cols()};
    rms_norm_forward<T>(x, context.weights.final_norm, context.config->rms_epsilon, h.view(),
                        inverse_rms, context.options.threads);
    if (keep == Keep::caches) last = std::move(x);
    return h;
  }

  /// dh (hidden, tokens), the gradient of the head's input → that of the embedded tokens, which is
  /// meaningful only if the gradient of the weights is asked for.
  Result<MatrixT<T>> backward(const MatrixT<T>& dh, LoraTapeT<T>* tape, ClientWeightsT<T>* gradient,
                              Backprop backprop = Backprop::exact) {
    MatrixT<T> d = top_gradient(dh, gradient);
    const std::size_t first = first_adapted();
    for (std::size_t b = caches.size(); b-- > first;) {
      if (has_file()) HIPPOCRYPT_TRY_VOID(spilled[b].bring_back(*spill->file));
      BlockSinksT<T> sinks = sinks_of(b, tape);
      sinks.gradient = gradient;
      if (backprop == Backprop::top_gradient) {
        block_top_gradient<T>(context, b, d, std::move(caches[b]), sinks);
      } else {
        HIPPOCRYPT_TRY(d, block_backward<T>(context, b, std::move(d), std::move(caches[b]), sinks,
                                            b > first || gradient != nullptr));
      }
      if (spill == nullptr || tape == nullptr) continue;
      HIPPOCRYPT_TRY_VOID(spill->take_tape(b - first, *tape));
      tape->blocks.front() = {};
    }
    return d;
  }

  /// dh (hidden, tokens) → the gradient of the last block's output.
  MatrixT<T> top_gradient(const MatrixT<T>& dh, ClientWeightsT<T>* gradient) const {
    MatrixT<T> d{dh.rows(), dh.cols()};
    rms_norm_backward<T>(last, context.weights.final_norm, inverse_rms, dh, d.view(),
                         gradient == nullptr ? std::span<T>{} : std::span<T>{gradient->final_norm},
                         context.options.threads);
    return d;
  }

  bool has_file() const { return spill != nullptr && spill->file != nullptr; }

  std::size_t first_adapted() const {
    return context.adapter == nullptr ? 0 : context.adapter->first_block();
  }

  BlockSinksT<T> sinks_of(std::size_t block, LoraTapeT<T>* tape) const {
    if (tape == nullptr) return {};
    const bool a = trains_a(tape->trainable);
    const std::size_t index = spill == nullptr ? block - first_adapted() : 0;
    return {&tape->blocks[index], a, a || trains_core(tape->trainable), nullptr};
  }

  const Batch& batch;
  const SpillT<T>* spill = nullptr;
  const BlockRopesT<T> ropes;
  const BlockContextT<T> context;
  std::vector<BlockCacheT<T>> caches;
  std::vector<SpilledCacheT<T>> spilled;
  std::vector<T> inverse_rms;
  MatrixT<T> last;  ///< output of the last block
};

template <class T>
Result<LossReportT<T>> TransformerT<T>::loss(const MatrixT<T>& h, const Batch& batch,
                                             MatrixT<T>* dh, MatrixT<T>* dhead) const {
  const PhaseTimer::Span span{options_.timer, "head"};
  if (options_.head == HeadPlace::blind) {
    return blind_head_loss<T>(oracle_, weights_.head_table(), h, batch, {dh, dhead},
                              options_.threads);
  }
  return head_loss<T>(weights_.head_table(), h, batch, {dh, dhead}, options_.threads,
                      {weights_.packed_head, options_.head == HeadPlace::rounded});
}

template <class T>
TransformerT<T>::TransformerT(const ModelConfig& config, const ClientWeightsT<T>& weights,
                              LinearOracleT<T>& oracle, TransformerOptions options)
    : config_{config}, weights_{weights}, oracle_{oracle}, options_{options} {
  HIPPOCRYPT_CHECK(options.threads >= 1);
  if (oracle.engine() != nullptr) return;
  HIPPOCRYPT_CHECK(weights.embedding_table().rows() == config->vocab);
  HIPPOCRYPT_CHECK(weights.embedding_table().cols() == config->hidden);
  HIPPOCRYPT_CHECK(weights.mapped || config->tied_head == (weights.head.size() == 0));
  HIPPOCRYPT_CHECK(has_all_vectors(weights, config));
}

template <class T>
void TransformerT<T>::check_adapter(const LoraAdapterT<T>& adapter) const {
  HIPPOCRYPT_CHECK(adapter.blocks() == config_->blocks);
  for (const LoraTargetShape& shape : adapter.shapes()) {
    const LoraTargetShape expected = lora_target_shape(config_, shape.target);
    HIPPOCRYPT_CHECK(expected.out == shape.out && expected.in == shape.in);
  }
}

template <class T>
Result<LossReportT<T>> TransformerT<T>::evaluate(const Batch& batch,
                                                 const LoraAdapterT<T>* adapter) const {
  if (adapter != nullptr) check_adapter(*adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  if constexpr (std::is_same_v<T, float>) {
    if (GradientEngine* engine = oracle_.engine()) return engine_losses(*engine, batch, adapter);
  }
  Pass pass{*this, batch, adapter};
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::nothing));
  return loss(h, batch, nullptr, nullptr);
}

template <class T>
Result<StepT<T>> TransformerT<T>::forward_backward(const Batch& batch,
                                                   const LoraAdapterT<T>& adapter,
                                                   Trainable trainable, Backprop backprop,
                                                   const SpillT<T>* spill) const {
  check_adapter(adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, &adapter};
  pass.spill = spill;
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::caches));
  StepT<T> step;
  step.tape.trainable = trainable;
  step.tape.rank = adapter.config().rank();
  step.tape.shapes = adapter.shapes();
  step.tape.blocks.resize(spill == nullptr ? adapter.adapted_blocks() : 1);
  MatrixT<T> dh;
  HIPPOCRYPT_TRY(step.report, loss(h, batch, &dh, nullptr));
  HIPPOCRYPT_TRY_VOID(pass.backward(dh, &step.tape, nullptr, backprop));
  if (spill != nullptr) step.tape.blocks.clear();
  return step;
}

template <class T>
Result<LossReportT<T>> TransformerT<T>::forward_backward_weights(
    const Batch& batch, ClientWeightsT<T>& gradient) const {
  HIPPOCRYPT_CHECK(batch.inputs.size() == 0);  // they are no function of the embedding's weights
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, nullptr};
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::caches));
  MatrixT<T> dh;
  MatrixT<T>& dhead = config_->tied_head ? gradient.embedding : gradient.head;
  HIPPOCRYPT_TRY(LossReportT<T> report, loss(h, batch, &dh, &dhead));
  HIPPOCRYPT_TRY(MatrixT<T> dx, pass.backward(dh, nullptr, &gradient));
  scale_embeddings<T>(config_, dx);
  embed_backward<T>(dx, batch.tokens, gradient.embedding);
  return report;
}

template <class T>
Result<MatrixT<T>> TransformerT<T>::logits(const Batch& batch, const LoraAdapterT<T>* adapter,
                                           LogitPositions positions) const {
  if (adapter != nullptr) check_adapter(*adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, adapter};
  HIPPOCRYPT_TRY(MatrixT<T> h, pass.forward(Pass::Keep::nothing));
  if (positions == LogitPositions::last) {
    MatrixT<T> ends{h.rows(), batch.sequences.size()};
    for (std::size_t r = 0; r < h.rows(); ++r) {
      for (std::size_t s = 0; s < batch.sequences.size(); ++s) {
        ends(r, s) = h(r, batch.sequences[s].begin + batch.sequences[s].count - 1);
      }
    }
    h = std::move(ends);
  }
  const PhaseTimer::Span span{options_.timer, "head"};
  if (options_.head == HeadPlace::blind) {
    return blind_head_logits<T>(oracle_, config_->vocab, h);
  }
  return head_logits<T>(weights_.head_table(), h, options_.threads, {weights_.packed_head});
}

template <class T>
Result<MatrixT<T>> TransformerT<T>::hidden(const Batch& batch, const LoraAdapterT<T>* adapter,
                                           std::size_t blocks) const {
  HIPPOCRYPT_CHECK(blocks <= config_->blocks);
  if (adapter != nullptr) check_adapter(*adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, adapter};
  if (blocks == config_->blocks) return pass.forward(Pass::Keep::nothing);
  return pass.residual_stream(blocks);
}

HIPPOCRYPT_INSTANTIATE_CLASS(TransformerT)

}  // namespace hippocrypt::model
