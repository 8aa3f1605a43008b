#include "model/transformer/kv_cache.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "model/core/numeric.hpp"
#include "model/core/transpose.hpp"

namespace hippocrypt::model {
namespace {

/// Copies each column of `from` into one row of every head, from token `first` on.
template <class T>
void copy_to_heads(ConstMatrixViewT<T> from, MatrixT<T>& to, std::size_t capacity,
                   std::size_t first) {
  const std::size_t dim = to.cols(), heads = from.rows() / dim;
  HIPPOCRYPT_CHECK(to.rows() == heads * capacity && first + from.cols() <= capacity);
  for (std::size_t head = 0; head < heads; ++head) {
    transpose_into<T>(from.row_block(head * dim, dim),
                      to.view().row_block(head * capacity + first, from.cols()));
  }
}

}  // namespace

template <class T>
KvCacheT<T>::KvCacheT(std::size_t blocks, std::size_t kv_heads, std::size_t head_dim,
                      std::size_t capacity)
    : kv_heads_{kv_heads}, capacity_{capacity} {
  for (std::size_t b = 0; b < blocks; ++b) {
    keys_.push_back(MatrixT<T>::for_overwrite(kv_heads * capacity, head_dim));
    values_.push_back(MatrixT<T>::for_overwrite(kv_heads * capacity, head_dim));
  }
}

template <class T>
std::uint64_t KvCacheT<T>::bytes_per_token(const ModelConfig& config) {
  return std::uint64_t{2} * config->blocks * config.kv_width() * sizeof(T);
}

template <class T>
Result<KvCacheT<T>> KvCacheT<T>::create(const ModelConfig& config, std::size_t capacity_tokens,
                                        std::uint64_t limit_bytes) {
  if (capacity_tokens == 0) return Error{Errc::out_of_range, "there are no tokens to keep"};
  if (capacity_tokens > config->max_context) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{} tokens are requested; the model takes at most {}", capacity_tokens,
                             config->max_context)};
  }
  const std::uint64_t bytes = bytes_per_token(config);
  if (capacity_tokens > limit_bytes / bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("keys and values of {} tokens, {} bytes each, are above the limit of "
                             "{} bytes; ask for fewer tokens",
                             capacity_tokens, bytes, limit_bytes)};
  }
  return KvCacheT{config->blocks, config->kv_heads, config->head_dim, capacity_tokens};
}

template <class T>
void KvCacheT<T>::truncate(std::size_t tokens) {
  HIPPOCRYPT_CHECK(tokens <= tokens_);
  tokens_ = tokens;
  shared_tokens_ = std::min(shared_tokens_, tokens);
}

template <class T>
void KvCacheT<T>::activate_at(std::size_t position) {
  if (position != activation_) truncate(std::min({tokens_, position, activation_}));
  activation_ = position;
}

template <class T>
KvCacheT<T> KvCacheT<T>::fork(std::size_t capacity_tokens) const {
  HIPPOCRYPT_CHECK(capacity_tokens >= tokens_);
  KvCacheT copy{keys_.size(), kv_heads_, keys_.empty() ? 0 : keys_.front().cols(), capacity_tokens};
  copy.begin_with(*this);
  return copy;
}

template <class T>
void KvCacheT<T>::begin_with(const KvCacheT& other) {
  truncate(0);
  activation_ = other.activation_;
  continue_with(other, other.tokens_);
}

template <class T>
void KvCacheT<T>::continue_with(const KvCacheT& other, std::size_t tokens) {
  HIPPOCRYPT_CHECK(tokens_ <= tokens && tokens <= std::min(other.tokens_, capacity_));
  HIPPOCRYPT_CHECK(other.kv_heads_ == kv_heads_);
  if (tokens_ < other.shared_tokens_) {
    shared_ = other.shared_;
    tokens_ = shared_tokens_ = std::min(tokens, other.shared_tokens_);
  }
  external_ = other.external_;
  for (std::size_t b = 0; !external_ && b < keys_.size(); ++b) {
    const std::size_t dim = keys_[b].cols();
    for (std::size_t head = 0; head < kv_heads_; ++head) {
      const std::size_t known = tokens_ * dim, count = tokens * dim - known;
      const std::size_t at = head * capacity_ * dim + known;
      std::copy_n(other.keys(b, head, tokens).data() + known, count, keys_[b].data() + at);
      std::copy_n(other.values(b, head, tokens).data() + known, count, values_[b].data() + at);
    }
  }
  tokens_ = tokens;
}

template <class T>
void KvCacheT<T>::share(std::shared_ptr<const KvCacheT> prefix, std::size_t tokens) {
  HIPPOCRYPT_CHECK(tokens_ == 0 && tokens <= std::min(prefix->tokens_, capacity_));
  HIPPOCRYPT_CHECK(prefix->shared_tokens_ == 0 && !prefix->external_);
  shared_ = std::move(prefix);
  tokens_ = shared_tokens_ = tokens;
}

template <class T>
std::array<typename KvCacheT<T>::Rows, 2> KvCacheT<T>::rows(std::size_t block, std::size_t kv_head,
                                                            std::size_t first,
                                                            std::size_t end) const {
  const auto of = [&](const KvCacheT& cache, std::size_t from, std::size_t to) {
    return Rows{cache.keys(block, kv_head, to).row_block(from, to - from),
                cache.values(block, kv_head, to).row_block(from, to - from)};
  };
  const std::size_t own = std::clamp(shared_tokens_, first, end);
  return {of(own > first ? *shared_ : *this, first, own), of(*this, own, end)};
}

template <class T>
ConstMatrixViewT<T> KvCacheT<T>::keys(std::size_t block, std::size_t kv_head,
                                      std::size_t tokens) const {
  return keys_.at(block).view().row_block(kv_head * capacity_, capacity_).row_block(0, tokens);
}

template <class T>
ConstMatrixViewT<T> KvCacheT<T>::values(std::size_t block, std::size_t kv_head,
                                        std::size_t tokens) const {
  return values_.at(block).view().row_block(kv_head * capacity_, capacity_).row_block(0, tokens);
}

template <class T>
void KvCacheT<T>::write(std::size_t block, std::size_t past, ConstMatrixViewT<T> keys,
                        ConstMatrixViewT<T> values) {
  copy_to_heads(keys, keys_.at(block), capacity_, past);
  copy_to_heads(values, values_.at(block), capacity_, past);
}

template <class T>
void KvCacheT<T>::commit(std::size_t tokens) {
  HIPPOCRYPT_CHECK(tokens <= capacity_);
  tokens_ = tokens;
}

HIPPOCRYPT_INSTANTIATE_CLASS(KvCacheT)

}  // namespace hippocrypt::model
