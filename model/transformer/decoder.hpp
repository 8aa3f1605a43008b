#pragma once
// A transformer that remembers: every pass takes only the tokens that are new, for one or several
// sequences at once, and finds the earlier ones in their caches.

#include <complex>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include <memory>
#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/batch.hpp"
#include "model/core/config.hpp"
#include "model/core/linear_oracle.hpp"
#include "model/core/ops.hpp"
#include "model/core/rope.hpp"
#include "model/core/weights.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/transformer/decoder_fwd.hpp"
#include "model/transformer/kv_cache.hpp"
#include "model/transformer/transformer_options.hpp"
#include "model/transformer/two_trips.hpp"

namespace hippocrypt::model {

/// The next tokens of one sequence.
template <class T>
struct ContinuationT {
  KvCacheT<T>* cache;  ///< of the tokens before them; another for every sequence of a pass
  std::span<const std::uint32_t> tokens;
  /// advance() returns the logits behind so many of the last tokens. An external engine gives one.
  std::size_t logits = 1;
};
using Continuation = ContinuationT<float>;

/// Errors: out_of_range (no tokens, or one outside the vocabulary).
Status check_tokens(std::span<const std::uint32_t> tokens, const ModelConfig& config);

/// Returns whether there is a prefix, and `tokens` begin with it and have more.
bool continues_prefix(std::span<const std::uint32_t> tokens, std::span<const std::uint32_t> prefix);

/// Holds public tokens with which prompts begin. The first such prompt fills the cache.
template <class T>
struct PrefixCacheT {
  std::vector<std::uint32_t> tokens;
  /// A prompt that agrees with only a part of the tokens takes that part. A blind server would see
  /// how long it is.
  bool is_divisible = false;
  std::shared_ptr<const KvCacheT<T>> cache = {};
};

/// Not thread-safe with respect to the oracle.
template <class T>
class DecoderT {
 public:
  /// Everything passed must outlive the decoder; adapter null: the base model. The weights must
  /// fit the config (check_weights()), and an adapter too. No sequence may become longer than
  /// `positions`.
  DecoderT(const ModelConfig& config, const ClientWeightsT<T>& weights, LinearOracleT<T>& oracle,
           const LoraAdapterT<T>* adapter, std::size_t positions,
           const TransformerOptions& options = {});

  /// Adds the tokens to their caches → the logits behind the last token of each sequence
  /// (vocab, sequences). One forward pass, 4
  /// products a block, whose columns are all the new tokens. Errors, here and below: out_of_range
  /// (no tokens, or one outside the vocabulary), limit_exceeded (more tokens than the cache or
  /// `positions` have room for), the oracle's, mismatch (an answer of the wrong shape). After an
  /// error the caches are as before.
  Result<MatrixT<T>> advance(std::span<const ContinuationT<T>> next) const;

  /// The same pass for the losses in nats of every token but the first of each continuation, given
  /// all before it; one vector a sequence.
  Result<std::vector<std::vector<T>>> score(std::span<const ContinuationT<T>> next) const;

  const ModelConfig& config() const { return config_; }

  /// Only decoders with the same weights and adapter may share a prefix.
  void use_prefix(std::shared_ptr<PrefixCacheT<T>> prefix) { prefix_ = std::move(prefix); }
  std::size_t prefix_tokens() const { return prefix_ ? prefix_->tokens.size() : 0; }
  /// Fills the cache of the prefix, unless there is none or that has been done.
  Status compute_prefix() const;
  /// Puts the prefix into an empty cache if `prompt` continues it. Returns the tokens that are
  /// still to be read.
  Result<std::span<const std::uint32_t>> skip_prefix(KvCacheT<T>& cache,
                                                     std::span<const std::uint32_t> prompt) const;

  bool is_activated() const { return adapter_ != nullptr && adapter_->config().is_activated(); }
  /// Tells a cache that holds a beginning of `prompt` where an activated adapter begins to act,
  /// which may shorten it. Nothing that follows the prompt moves that place. Errors:
  /// adapter_not_invoked().
  Status activate(KvCacheT<T>& cache, std::span<const std::uint32_t> prompt) const;

  /// Only decoders with the same weights, and no other adapter than an activated one, may share it.
  void use_prompt_store(std::shared_ptr<PromptStore> store) { store_ = std::move(store); }
  /// These do nothing without a store. The first is called once the cache holds the prompt, and
  /// the second after activate().
  void store_prompt(const KvCacheT<T>& cache, std::span<const std::uint32_t> prompt) const;
  void restore_prompt(KvCacheT<T>& cache, std::span<const std::uint32_t> prompt) const;

  /// Passes of up to `most_tokens` take two trips a block from now on. The oracles must outlive the
  /// decoder.
  void use_two_trips(const TripOracles& oracles, std::size_t most_tokens) {
    trip_oracles_ = oracles;
    two_trip_tokens_ = most_tokens;
  }

 private:
  Result<MatrixT<T>> through_blocks(const BlockContextT<T>& context, MatrixT<T> x) const;
  Result<Batch> batch_of(std::span<const ContinuationT<T>> next) const;
  static void commit(std::span<const ContinuationT<T>> next, const Batch& batch);
  Result<MatrixT<T>> pass(std::span<const ContinuationT<T>> next, const Batch& batch,
                          std::span<const std::size_t> wanted = {}) const;

  const ModelConfig& config_;
  const ClientWeightsT<T>& weights_;
  LinearOracleT<T>& oracle_;
  const LoraAdapterT<T>* adapter_;
  OutputRows output_;
  std::size_t positions_;
  TransformerOptions options_;
  BlockRopesT<T> ropes_;
  TripOracles trip_oracles_{};
  std::size_t two_trip_tokens_ = 0;
  std::shared_ptr<PrefixCacheT<T>> prefix_;
  std::shared_ptr<PromptStore> store_;
};

extern template class DecoderT<float>;
extern template class DecoderT<double>;
extern template class DecoderT<std::complex<double>>;

}  // namespace hippocrypt::model
