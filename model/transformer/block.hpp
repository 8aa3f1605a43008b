#pragma once
// One block, forward and backward, over a LinearOracle. Internal to the transformer.

#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/batch.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/ops.hpp"
#include "model/core/rope.hpp"
#include "model/core/weights.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/lora/lora_tape.hpp"
#include "model/transformer/attention.hpp"
#include "model/transformer/inner_norms.hpp"
#include "model/transformer/kv_cache.hpp"
#include "model/transformer/transformer_options.hpp"

namespace hippocrypt::model {

/// What every block of one pass shares. All must outlive it; adapter may be null.
template <class T>
struct BlockContextT {
  const ModelConfig& config;
  const ClientWeightsT<T>& weights;
  LinearOracleT<T>& oracle;
  const LoraAdapterT<T>* adapter;
  std::span<const SequenceSpan> sequences;
  const BlockRopesT<T>& ropes;
  TransformerOptions options = {};
  /// One a sequence where earlier tokens are not in this pass; else empty.
  std::span<KvCacheT<T>* const> kv_caches = {};
  /// Without caches, it has the `past` tokens of every sequence. It is null if there are none.
  const PromptPrefix* prefix = nullptr;
  /// Unless it is empty, the last block computes its output only for these tokens.
  std::span<const std::size_t> wanted_columns = {};
  /// Holds the current block's layer of Batch::past_inputs.
  std::span<const PastInput::Layer> past_inputs = {};
  InputMask is_input = {};

  EarlierTokens earlier_at(std::size_t block) const {
    return {prefix == nullptr ? nullptr : &prefix->layers.at(block), past_inputs};
  }
};

/// What the backward of one block needs; the rest it computes again.
template <class T>
struct BlockCacheT {
  MatrixT<T> x;        ///< input (hidden, tokens)
  MatrixT<T> qkv;      ///< after the rotary embedding
  MatrixT<T> context;  ///< output of the attention
  MatrixT<T> x_mid;    ///< after the attention's residual, and its norm if that follows
  MatrixT<T> gate_up;
  std::vector<T> inverse_rms_attention, inverse_rms_ffn;  ///< per token
  InnerNormCachesT<T> inner_norms;  ///< It also keeps the inputs of norms that follow the sums.
  std::vector<MatrixT<T>> ax;       ///< per adapted matrix
};

/// Where the backward of one block leaves what somebody asked for; null members are not wanted.
template <class T>
struct BlockSinksT {
  LoraBlockTapeT<T>* tape = nullptr;
  bool tape_inputs = false;    ///< the tape also keeps x
  bool tape_products = false;  ///< the tape also keeps bdy
  ClientWeightsT<T>* gradient = nullptr;
};

/// What lies between the products with qkv, with its bias, and with o. `qkv` is left as the
/// backward needs it.
template <class T>
MatrixT<T> block_attention(const BlockContextT<T>& context, std::size_t block, MatrixT<T>& qkv,
                           InnerNormCachesT<T>* inner_caches);

/// x (hidden, tokens) → the block's output. Fills `cache` unless it is null, which it must be
/// where kv_caches are used.
/// Errors: the oracle's; mismatch when an answer has the wrong shape.
template <class T>
Result<MatrixT<T>> block_forward(const BlockContextT<T>& context, std::size_t block, MatrixT<T> x,
                                 BlockCacheT<T>* cache);

/// dy (hidden, tokens), the gradient of the block's output → that of its input. Without
/// `want_input_gradient` the oracle is not asked for the qkv product and the value is meaningless.
/// Errors: the same.
template <class T>
Result<MatrixT<T>> block_backward(const BlockContextT<T>& context, std::size_t block, MatrixT<T> dy,
                                  BlockCacheT<T> cache, const BlockSinksT<T>& sinks,
                                  bool want_input_gradient);

/// The approximate backward of Backprop::top_gradient: no product is asked for. With d (hidden,
/// tokens) the gradient of the loss at the top of the residual stream, the tape says that the
/// outputs of o and down have the gradient d and those of all other matrices the gradient 0.
template <class T>
void block_top_gradient(const BlockContextT<T>& context, std::size_t block, const MatrixT<T>& d,
                        BlockCacheT<T> cache, const BlockSinksT<T>& sinks);

}  // namespace hippocrypt::model
