#pragma once
// The keys and values that a sequence's tokens left behind, so that its next tokens need a pass of
// their own only.

#include <array>
#include <complex>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "base/matrix.hpp"
#include "hippocrypt/result.hpp"
#include "model/core/config.hpp"

namespace hippocrypt::model {

/// Stands for keys and values that an external engine holds as long as this object lives.
struct ExternalCache {
  std::uint64_t id = 0;
  std::vector<std::uint32_t> tokens;
};

/// One sequence. All memory is taken when it is made. A copy is a fork: two continuations of the
/// same beginning.
template <class T>
class KvCacheT {
 public:
  /// Room for `capacity_tokens` tokens. Errors: limit_exceeded (more than max_context or than
  /// `limit_bytes` hold); out_of_range (no room at all).
  static Result<KvCacheT> create(const ModelConfig& config, std::size_t capacity_tokens,
                                 std::uint64_t limit_bytes);
  /// What one token takes.
  static std::uint64_t bytes_per_token(const ModelConfig& config);

  std::size_t tokens() const { return tokens_; }
  std::size_t capacity_tokens() const { return capacity_; }
  /// Returns the position from which on an activated adapter acts, which is SIZE_MAX until
  /// Decoder::activate() sets it. A fork has the same.
  std::size_t activation() const { return activation_; }
  /// Also forgets the tokens that were computed for another position.
  void activate_at(std::size_t position);
  /// Forgets all but the first `tokens` tokens, of which there must be as many.
  void truncate(std::size_t tokens);
  /// A fork with room for `capacity_tokens`, at least tokens(). The caller minds the memory.
  KvCacheT fork(std::size_t capacity_tokens) const;
  /// Takes over the tokens of `other`, for which it must have room, in place of its own.
  void begin_with(const KvCacheT& other);
  /// Copies tokens from `other`, which begins with this cache's own, until there are `tokens`.
  void continue_with(const KvCacheT& other, std::size_t tokens);
  /// Becomes equal to `other`, with which it has its first `common` tokens in common.
  void copy_after(std::size_t common, const KvCacheT& other) {
    truncate(common);
    continue_with(other, other.tokens());
  }
  /// Lets an empty cache begin with so many tokens of `prefix`, without copying them. Sequences
  /// that share a prefix then also find it in the processor's cache.
  void share(std::shared_ptr<const KvCacheT> prefix, std::size_t tokens);

  struct Rows {
    ConstMatrixViewT<T> keys, values;
  };
  /// Returns one head's tokens [first, end): the shared ones, and then the cache's own.
  std::array<Rows, 2> rows(std::size_t block, std::size_t kv_head, std::size_t first,
                           std::size_t end) const;

  /// Returns one head's keys of the first `tokens` tokens, after the rotary embedding (tokens,
  /// head_dim). A token has a row, so that a step appends to one run of memory and reads it in
  /// order. The rows of shared tokens are not filled.
  ConstMatrixViewT<T> keys(std::size_t block, std::size_t kv_head, std::size_t tokens) const;
  /// Returns their values (tokens, head_dim).
  ConstMatrixViewT<T> values(std::size_t block, std::size_t kv_head, std::size_t tokens) const;
  /// Writes what tokens [past, past + keys.cols()) leave in `block`; keys, values (kv_width,
  /// tokens). They count only after commit(): a pass that fails half-way can be repeated.
  void write(std::size_t block, std::size_t past, ConstMatrixViewT<T> keys,
             ConstMatrixViewT<T> values);
  /// From now on there are `tokens` tokens.
  void commit(std::size_t tokens);
  /// From now on it has the tokens of `external`, and its own memory is not used.
  void commit(std::shared_ptr<const ExternalCache> external) {
    commit(external->tokens.size());
    external_ = std::move(external);
  }
  /// May be null. After truncate(), it has more tokens than this cache.
  const ExternalCache* external() const { return external_.get(); }

 private:
  KvCacheT(std::size_t blocks, std::size_t kv_heads, std::size_t head_dim, std::size_t capacity);

  std::vector<MatrixT<T>> keys_, values_;  ///< per block (kv_heads·capacity, head_dim)
  std::size_t kv_heads_ = 0;
  std::size_t capacity_ = 0;
  std::size_t tokens_ = 0;
  std::size_t activation_ = SIZE_MAX;
  std::shared_ptr<const KvCacheT> shared_;  ///< holds the first shared_tokens_
  std::size_t shared_tokens_ = 0;
  std::shared_ptr<const ExternalCache> external_;
};
using KvCache = KvCacheT<float>;

extern template class KvCacheT<float>;
extern template class KvCacheT<double>;
extern template class KvCacheT<std::complex<double>>;

}  // namespace hippocrypt::model
