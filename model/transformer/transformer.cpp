#include "model/transformer/transformer.hpp"

#include <algorithm>
#include <complex>
#include <utility>
#include <vector>

#include "base/parallel.hpp"
#include "model/core/final_norm.hpp"
#include "model/core/numeric.hpp"
#include "model/core/ops.hpp"
#include "model/transformer/block.hpp"
#include "model/transformer/encoding_engine.hpp"
#include "model/transformer/head.hpp"
#include "model/transformer/sequence_groups.hpp"
#include "model/transformer/spilled_cache.hpp"

namespace hippocrypt::model {
namespace {

std::size_t positions_of(std::span<const SequenceSpan> sequences) {
  std::size_t result = 0;
  for (const SequenceSpan& span : sequences) result = std::max(result, span.past + span.count);
  return result;
}

std::vector<SequenceSpan> after_earlier_tokens(const Batch& batch) {
  std::vector<SequenceSpan> sequences = batch.sequences;
  for (std::size_t s = 0; s < sequences.size(); ++s) sequences[s].past = batch.past_tokens(s);
  return sequences;
}

template <class T>
std::vector<std::uint8_t> input_mask_of(const Batch& batch, const LoraAdapterT<T>* adapter) {
  if (adapter == nullptr || !adapter->config().is_activated() || batch.is_input.empty()) return {};
  std::vector<std::uint8_t> mask = batch.is_input;
  mask.resize(batch.tokens.size());
  return mask;
}

template <class T>
Matrix float_copy(ConstMatrixViewT<T> from) {
  Matrix copy = Matrix::for_overwrite(from.rows(), from.cols());
  for (std::size_t r = 0; r < from.rows(); ++r) {
    for (std::size_t c = 0; c < from.cols(); ++c)
      copy(r, c) = static_cast<float>(real_part(from(r, c)));
  }
  return copy;
}

Status check_predicts_tokens(const ModelConfig& config) {
  if (!config->is_encoder()) return {};
  return Error{Errc::unsupported,
               "this model is an encoder, which predicts no next token; use it with extract or "
               "classify, or choose a decoder"};
}

}  // namespace

/// One run over one batch: what the forward leaves for the backward.
template <class T>
struct TransformerT<T>::Pass {
  Pass(const TransformerT& model, const Batch& batch_in, const LoraAdapterT<T>* adapter)
      : batch{batch_in},
        sequences{after_earlier_tokens(batch_in)},
        is_input{input_mask_of(batch_in, adapter)},
        past_inputs(batch_in.past_inputs.size()),
        ropes{model.config_, positions_of(sequences)},
        context{model.config_,
                model.weights_,
                model.oracle_,
                adapter,
                sequences,
                ropes,
                model.options_,
                {},
                batch_in.prefix.get(),
                {},
                past_inputs,
                is_input} {}
  Pass(const Pass&) = delete;
  Pass& operator=(const Pass&) = delete;

  enum class Keep : bool { nothing, caches };

  /// Only one layer of the past inputs is in memory at a time.
  Status load_past_inputs(std::size_t block) {
    if (past_inputs.empty()) return {};
    const PhaseTimer::Span span{context.options.timer, "attention"};
    std::vector<Status> outcomes(past_inputs.size());
    run_pieces(outcomes.size(), context.options.threads, [&](std::size_t s, std::size_t) {
      past_inputs[s].reset();
      auto layer = batch.past_inputs[s].layer(block);
      if (layer) past_inputs[s] = std::move(*layer);
      if (!layer) outcomes[s] = layer.error();
    });
    for (const Status& outcome : outcomes) HIPPOCRYPT_TRY_VOID(outcome);
    return {};
  }

  /// The embedded tokens after the first `blocks` blocks.
  Result<MatrixT<T>> residual_stream(std::size_t blocks) {
    HIPPOCRYPT_CHECK(batch.first_block <= std::min(blocks, first_adapted()));
    MatrixT<T> x = first_stream<T>(context.config, context.weights, batch, context.options.threads);
    for (std::size_t b = batch.first_block; b < blocks; ++b) {
      const bool keeps = !caches.empty() && b >= first_adapted();
      HIPPOCRYPT_TRY_VOID(load_past_inputs(b));
      HIPPOCRYPT_TRY(x, block_forward<T>(context, b, std::move(x), keeps ? &caches[b] : nullptr));
      if (keeps && has_file()) HIPPOCRYPT_TRY_VOID(spilled[b].put_away(caches[b], *spill->file));
    }
    return x;
  }

  /// The input of the head (hidden, tokens).
  Result<MatrixT<T>> forward(Keep keep) {
    const std::size_t blocks = depth();
    if (keep == Keep::caches) {
      caches.resize(blocks);
      spilled.resize(blocks);
    }
    HIPPOCRYPT_TRY(MatrixT<T> x, residual_stream(blocks));
    MatrixT<T> h = final_norm().forward(x, inverse_rms);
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
        HIPPOCRYPT_TRY_VOID(load_past_inputs(b));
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
    return final_norm().backward(
        last, inverse_rms, dh,
        gradient == nullptr ? std::span<T>{} : std::span<T>{gradient->final_norm});
  }

  FinalNormT<T> final_norm() const {
    return {context.config, context.weights, context.options.threads};
  }

  /// Returns the number of blocks below the final norm.
  std::size_t depth() const {
    return context.adapter == nullptr ? context.config->blocks : context.adapter->blocks();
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
  const std::vector<SequenceSpan> sequences;
  const std::vector<std::uint8_t> is_input;
  std::vector<PastInput::Layer> past_inputs;
  const SpillT<T>* spill = nullptr;
  const BlockRopesT<T> ropes;
  const BlockContextT<T> context;
  std::vector<BlockCacheT<T>> caches;
  std::vector<SpilledCacheT<T>> spilled;
  std::vector<T> inverse_rms;
  MatrixT<T> last;  ///< output of the last block
};

template <class T>
LossReportT<T> TransformerT<T>::loss(const MatrixT<T>& h, const Batch& batch,
                                     const LoraAdapterT<T>* adapter, MatrixT<T>* dh,
                                     MatrixT<T>* dhead) const {
  const PhaseTimer::Span span{options_.timer, "head"};
  return head_loss<T>(weights_.head_table(), h, batch, {dh, dhead}, options_.threads,
                      {weights_.packed_head, options_.head == HeadPlace::rounded},
                      output_of(adapter));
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
  HIPPOCRYPT_CHECK(weights.final_norm.size() == size_of(ModelVector::final_norm, config));
}

template <class T>
void TransformerT<T>::check_adapter(const LoraAdapterT<T>& adapter) const {
  HIPPOCRYPT_CHECK(adapter.blocks() == adapter.config().layers_of(config_));
  HIPPOCRYPT_CHECK(adapter.blocks() <= config_->blocks);
  for (const LoraTargetShape& shape : adapter.shapes()) {
    const LoraTargetShape expected = lora_target_shape(config_, shape.target);
    HIPPOCRYPT_CHECK(expected.out == shape.out && expected.in == shape.in);
  }
}

template <class T>
Result<LossReportT<T>> TransformerT<T>::evaluate(const Batch& batch,
                                                 const LoraAdapterT<T>* adapter) const {
  HIPPOCRYPT_TRY_VOID(check_predicts_tokens(config_));
  if (adapter != nullptr) check_adapter(*adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  if constexpr (std::is_same_v<T, float>) {
    if (GradientEngine* engine = oracle_.engine()) return engine_losses(*engine, batch, adapter);
  }
  Pass pass{*this, batch, adapter};
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::nothing));
  return loss(h, batch, adapter, nullptr, nullptr);
}

template <class T>
Result<StepT<T>> TransformerT<T>::forward_backward(const Batch& batch,
                                                   const LoraAdapterT<T>& adapter,
                                                   Trainable trainable, Backprop backprop,
                                                   const SpillT<T>* spill) const {
  HIPPOCRYPT_TRY_VOID(check_predicts_tokens(config_));
  StepT<T> step;
  const auto gradient = [&](const MatrixT<T>& h) -> Result<MatrixT<T>> {
    MatrixT<T> dh;
    step.report = loss(h, batch, &adapter, &dh, nullptr);
    return dh;
  };
  HIPPOCRYPT_TRY(step.tape,
                 backward_from_hidden(batch, adapter, trainable, gradient, backprop, spill));
  return step;
}

template <class T>
Result<LoraTapeT<T>> TransformerT<T>::backward_from_hidden(
    const Batch& batch, const LoraAdapterT<T>& adapter, Trainable trainable,
    const HiddenGradient& gradient, Backprop backprop, const SpillT<T>* spill) const {
  if (backprop == Backprop::top_gradient && config_->norms_after) {
    return Error{Errc::unsupported,
                 "this model normalises its residual stream in every layer, so top_gradient does "
                 "not apply; use the exact backward pass"};
  }
  check_adapter(adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, &adapter};
  pass.spill = spill;
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::caches));
  HIPPOCRYPT_TRY(const MatrixT<T> dh, gradient(h));
  HIPPOCRYPT_CHECK(dh.rows() == h.rows() && dh.cols() == h.cols());
  LoraTapeT<T> tape{trainable, adapter.config().rank(), adapter.shapes(), {}};
  tape.blocks.resize(spill == nullptr ? adapter.adapted_blocks() : 1);
  HIPPOCRYPT_TRY_VOID(pass.backward(dh, &tape, nullptr, backprop));
  if (spill != nullptr) tape.blocks.clear();
  return tape;
}

template <class T>
Result<LossReportT<T>> TransformerT<T>::forward_backward_weights(
    const Batch& batch, ClientWeightsT<T>& gradient) const {
  HIPPOCRYPT_TRY_VOID(check_predicts_tokens(config_));
  HIPPOCRYPT_CHECK(batch.inputs.size() == 0);  // they are no function of the embedding's weights
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  Pass pass{*this, batch, nullptr};
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass.forward(Pass::Keep::caches));
  MatrixT<T> dh;
  MatrixT<T>& dhead = config_->tied_head ? gradient.embedding : gradient.head;
  LossReportT<T> report = loss(h, batch, nullptr, &dh, &dhead);
  HIPPOCRYPT_TRY(MatrixT<T> dx, pass.backward(dh, nullptr, &gradient));
  scale_embeddings<T>(config_, dx);
  embed_backward<T>(dx, batch.tokens, gradient.embedding);
  return report;
}

template <class T>
Result<MatrixT<T>> TransformerT<T>::logits(const Batch& batch, const LoraAdapterT<T>* adapter,
                                           LogitPositions positions) const {
  HIPPOCRYPT_TRY_VOID(check_predicts_tokens(config_));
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
  return adapted_logits<T>(weights_, h, options_.threads, output_of(adapter));
}

template <class T>
Result<MatrixT<T>> TransformerT<T>::hidden(const Batch& batch, const LoraAdapterT<T>* adapter,
                                           std::size_t blocks) const {
  HIPPOCRYPT_CHECK(blocks <= (adapter == nullptr ? config_->blocks : adapter->blocks()));
  if (adapter != nullptr) check_adapter(*adapter);
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  const auto compute = [&](const Batch& part) {
    Pass pass{*this, part, adapter};
    return blocks == pass.depth() ? pass.forward(Pass::Keep::nothing)
                                  : pass.residual_stream(blocks);
  };
  if constexpr (std::is_same_v<T, float>) {
    if (GradientEngine* engine = oracle_.engine()) {
      const HeadInput input =
          adapter == nullptr ? HeadInput{config_->blocks} : HeadInput::of(*adapter);
      HIPPOCRYPT_CHECK(blocks == input.layers && batch.inputs.size() == 0);
      return as_encoding(*engine).states(lora_values(adapter), input, batch, Padding::none);
    }
    if (config_->is_encoder() && oracle_.is_thread_safe() && options_.timer == nullptr) {
      return compute_in_groups(batch, config_->hidden, options_.threads, compute);
    }
  }
  return compute(batch);
}

template <class T>
Result<MatrixT<T>> TransformerT<T>::keys_and_values(const Batch& batch,
                                                    const LoraAdapterT<T>* adapter,
                                                    std::size_t blocks,
                                                    const LayerSink& sink) const {
  HIPPOCRYPT_CHECK(batch.past_inputs.empty() && !config_->is_encoder());
  HIPPOCRYPT_TRY_VOID(check_batch(batch, config_));
  const Pass pass{*this, batch, adapter};
  MatrixT<T> x = first_stream<T>(config_, weights_, batch, options_.threads);
  for (std::size_t b = batch.first_block; b < blocks; ++b) {
    BlockCacheT<T> cache;
    HIPPOCRYPT_TRY(x, block_forward<T>(pass.context, b, std::move(x), &cache));
    sink(b, cache.x, cache.qkv.view().row_block(config_.query_width(), 2 * config_.kv_width()));
  }
  return x;
}

template <class T>
Result<PromptPrefix> TransformerT<T>::extend_prefix(PromptPrefix prefix,
                                                    const LoraAdapterT<T>* adapter,
                                                    std::size_t blocks) const {
  HIPPOCRYPT_CHECK(!prefix.tokens.empty());
  if (oracle_.engine() != nullptr) return prefix;
  if (adapter != nullptr && adapter->config().is_activated()) adapter = nullptr;
  Batch batch;
  append_sequence(batch, prefix.tokens, 0);
  batch.inputs = std::move(prefix.stream);
  batch.first_block = prefix.layers.size();
  const auto keep = [&prefix](std::size_t, ConstMatrixViewT<T>, ConstMatrixViewT<T> layer) {
    prefix.layers.push_back(float_copy<T>(layer));
  };
  const auto forward = [&]() -> Status {
    HIPPOCRYPT_TRY(const MatrixT<T> x, keys_and_values(batch, adapter, blocks, keep));
    prefix.stream = float_copy<T>(x);
    return {};
  };
  HIPPOCRYPT_TRY_VOID(oracle_.run_unpadded([&] { return oracle_.run_whole(forward); }));
  return prefix;
}

HIPPOCRYPT_INSTANTIATE_CLASS(TransformerT)

}  // namespace hippocrypt::model
