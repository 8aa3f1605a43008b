#include "model/transformer/decoder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/core/final_norm.hpp"
#include "model/core/gather_columns.hpp"
#include "model/core/numeric.hpp"
#include "model/transformer/block.hpp"
#include "model/transformer/external_engine.hpp"
#include "model/transformer/head.hpp"
#include "model/transformer/prompt_store.hpp"

namespace hippocrypt::model {

Status check_tokens(std::span<const std::uint32_t> tokens, const ModelConfig& config) {
  if (tokens.empty()) return Error{Errc::out_of_range, "a sequence has no new tokens"};
  for (const std::uint32_t token : tokens) {
    if (token < config->vocab) continue;
    return Error{Errc::out_of_range, fmt::format("token {} is outside the vocabulary of {}; is "
                                                 "this the tokenizer of the model?",
                                                 token, config->vocab)};
  }
  return {};
}

template <class T>
DecoderT<T>::DecoderT(const ModelConfig& config, const ClientWeightsT<T>& weights,
                      LinearOracleT<T>& oracle, const LoraAdapterT<T>* adapter,
                      std::size_t positions, const TransformerOptions& options)
    : config_{config},
      weights_{weights},
      oracle_{oracle},
      adapter_{adapter},
      output_{output_of(adapter)},
      positions_{positions},
      options_{options},
      ropes_{config, positions} {
  HIPPOCRYPT_CHECK(adapter == nullptr || adapter->blocks() == config->blocks);
}

template <class T>
Result<Batch> DecoderT<T>::batch_of(std::span<const ContinuationT<T>> next) const {
  if (config_->is_encoder()) {
    return Error{Errc::unsupported,
                 "this model is an encoder, which cannot continue a text; use it with extract or "
                 "classify, or choose a decoder"};
  }
  Batch batch;
  for (const ContinuationT<T>& part : next) {
    HIPPOCRYPT_TRY_VOID(check_tokens(part.tokens, config_));
    const std::size_t past = part.cache->tokens();
    const std::size_t room = std::min(part.cache->capacity_tokens(), positions_);
    if (part.tokens.size() > room - std::min(room, past)) {
      return Error{Errc::limit_exceeded,
                   fmt::format("a sequence of {} tokens cannot take {} more; there is room for {}",
                               past, part.tokens.size(), room)};
    }
    batch.sequences.push_back({batch.tokens.size(), part.tokens.size(), past});
    batch.tokens.insert(batch.tokens.end(), part.tokens.begin(), part.tokens.end());
    batch.loss_weight.resize(batch.tokens.size(), 1.0F);
    batch.loss_weight.back() = 0.0F;
    for (std::size_t t = 0; is_activated() && t < part.tokens.size(); ++t)
      batch.is_input.push_back(past + t < part.cache->activation() ? 1 : 0);
  }
  if (batch.tokens.empty()) return Error{Errc::out_of_range, "there is no sequence to continue"};
  return batch;
}

template <class T>
Result<MatrixT<T>> DecoderT<T>::through_blocks(const BlockContextT<T>& context,
                                               MatrixT<T> x) const {
  if constexpr (std::is_same_v<T, float>) {
    if (x.cols() <= two_trip_tokens_)
      return forward_in_two_trips(context, trip_oracles_, std::move(x));
  }
  for (std::size_t b = 0; b < config_->blocks; ++b) {
    HIPPOCRYPT_TRY(x, block_forward<T>(context, b, std::move(x), nullptr));
  }
  return x;
}

/// The input of the head (hidden, tokens), for the `wanted` tokens or else all; the caches are
/// written but do not count yet.
template <class T>
Result<MatrixT<T>> DecoderT<T>::pass(std::span<const ContinuationT<T>> next, const Batch& batch,
                                     std::span<const std::size_t> wanted) const {
  std::vector<KvCacheT<T>*> caches;
  for (const ContinuationT<T>& part : next) caches.push_back(part.cache);
  BlockContextT<T> context{config_,         weights_, oracle_,  adapter_,
                           batch.sequences, ropes_,   options_, caches};
  context.is_input = batch.is_input;
  // A blind server must not learn from the last layer how many sequences a pass has.
  if (oracle_.is_thread_safe()) context.wanted_columns = wanted;
  MatrixT<T> x = embed<T>(weights_.embedding_table(), batch.tokens);
  scale_embeddings<T>(config_, x);
  HIPPOCRYPT_TRY(x, through_blocks(context, std::move(x)));
  if (!wanted.empty() && x.cols() > wanted.size()) x = gather_columns<T>(x, wanted);
  return FinalNormT<T>{config_, weights_, options_.threads}.forward(x);
}

/// What the caches hold beyond counts from now on.
template <class T>
void DecoderT<T>::commit(std::span<const ContinuationT<T>> next, const Batch& batch) {
  for (std::size_t s = 0; s < next.size(); ++s) {
    next[s].cache->commit(batch.sequences[s].past + batch.sequences[s].count);
  }
}

template <class T>
Result<MatrixT<T>> DecoderT<T>::advance(std::span<const ContinuationT<T>> next) const {
  HIPPOCRYPT_TRY(const Batch batch, batch_of(next));
  if constexpr (std::is_same_v<T, float>) {
    if (GradientEngine* engine = oracle_.engine()) return engine_logits(*engine, next, adapter_);
  }
  std::vector<std::size_t> wanted;
  for (std::size_t s = 0; s < next.size(); ++s) {
    HIPPOCRYPT_CHECK(next[s].logits <= next[s].tokens.size());
    const std::size_t end = batch.sequences[s].begin + batch.sequences[s].count;
    for (std::size_t column = end - next[s].logits; column < end; ++column)
      wanted.push_back(column);
  }
  HIPPOCRYPT_TRY(const MatrixT<T> ends, pass(next, batch, wanted));
  const PhaseTimer::Span span{options_.timer, "head"};
  MatrixT<T> logits = adapted_logits<T>(weights_, ends, options_.threads, output_);
  commit(next, batch);
  return logits;
}

template <class T>
Result<std::vector<std::vector<T>>> DecoderT<T>::score(
    std::span<const ContinuationT<T>> next) const {
  HIPPOCRYPT_TRY(const Batch batch, batch_of(next));
  if constexpr (std::is_same_v<T, float>) {
    if (GradientEngine* engine = oracle_.engine()) return engine_scores(*engine, next, adapter_);
  }
  HIPPOCRYPT_TRY(const MatrixT<T> h, pass(next, batch));
  const LossReportT<T> report = head_loss<T>(weights_.head_table(), h, batch, {}, options_.threads,
                                             {weights_.packed_head}, output_);
  commit(next, batch);
  std::vector<std::vector<T>> losses;
  for (const SequenceSpan& span : batch.sequences) {
    const auto begin = report.nll.begin() + static_cast<std::ptrdiff_t>(span.begin);
    losses.emplace_back(begin, begin + static_cast<std::ptrdiff_t>(span.count - 1));
  }
  return losses;
}

bool continues_prefix(std::span<const std::uint32_t> tokens,
                      std::span<const std::uint32_t> prefix) {
  return !prefix.empty() && tokens.size() > prefix.size() &&
         std::ranges::equal(tokens.first(prefix.size()), prefix);
}

template <class T>
Status DecoderT<T>::compute_prefix() const {
  if (prefix_tokens() == 0 || prefix_->cache) return {};
  HIPPOCRYPT_TRY(auto filled, KvCacheT<T>::create(config_, prefix_tokens(), UINT64_MAX));
  const ContinuationT<T> all{&filled, prefix_->tokens};
  HIPPOCRYPT_TRY_VOID(advance({&all, 1}));
  prefix_->cache = std::make_shared<const KvCacheT<T>>(std::move(filled));
  return {};
}

template <class T>
Result<std::span<const std::uint32_t>> DecoderT<T>::skip_prefix(
    KvCacheT<T>& cache, std::span<const std::uint32_t> prompt) const {
  if (!prefix_ || cache.tokens() > 0 || prompt.empty() || prompt.size() > cache.capacity_tokens())
    return prompt;
  const auto end = std::ranges::mismatch(prompt.first(prompt.size() - 1), prefix_->tokens).in1;
  const auto common = static_cast<std::size_t>(end - prompt.begin());
  if (common == 0 || (common < prefix_tokens() && !prefix_->is_divisible)) return prompt;
  HIPPOCRYPT_TRY_VOID(compute_prefix());
  if (config_->attention == Attention::softmax) {
    cache.share(prefix_->cache, common);
  } else {
    cache.continue_with(*prefix_->cache, common);
  }
  return prompt.subspan(common);
}

template <class T>
Status DecoderT<T>::activate(KvCacheT<T>& cache, std::span<const std::uint32_t> prompt) const {
  if (!is_activated()) return {};
  const std::vector<std::uint32_t>& tokens = adapter_->config().invocation();
  const auto found = std::find_end(prompt.begin(), prompt.end(), tokens.begin(), tokens.end());
  if (found == prompt.end()) return adapter_not_invoked();
  cache.activate_at(static_cast<std::size_t>(found - prompt.begin()));
  return {};
}

template <class T>
void DecoderT<T>::store_prompt([[maybe_unused]] const KvCacheT<T>& cache,
                               [[maybe_unused]] std::span<const std::uint32_t> prompt) const {
  if constexpr (std::is_same_v<T, float>) {
    if (store_)
      store_->keep(prompt, cache, prefix_tokens(), std::min(prompt.size(), cache.activation()));
  }
}

template <class T>
void DecoderT<T>::restore_prompt([[maybe_unused]] KvCacheT<T>& cache,
                                 [[maybe_unused]] std::span<const std::uint32_t> prompt) const {
  if constexpr (std::is_same_v<T, float>) {
    if (store_) store_->restore(prompt, cache, std::min(prompt.size() - 1, cache.activation()));
  }
}

HIPPOCRYPT_INSTANTIATE_CLASS(DecoderT)

}  // namespace hippocrypt::model
