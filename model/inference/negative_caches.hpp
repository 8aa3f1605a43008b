#pragma once
// The second KV cache that guidance needs for each sequence. It holds the request's negative
// prompt, followed by the same answer.

#include <map>

#include "model/inference/generation.hpp"
#include "model/transformer/decoder.hpp"

namespace hippocrypt::model {

class NegativeCaches {
 public:
  /// Makes the cache of the first sequence, whose own cache is `first`. The prompt must outlive the
  /// result. Errors: those of Decoder::skip_prefix and Decoder::activate.
  static Result<NegativeCaches> create(const Decoder& decoder,
                                       std::span<const std::uint32_t> negative_prompt,
                                       std::size_t capacity, const KvCache& first);

  /// Returns the part of the negative prompt that a pass must still read.
  Continuation unread_prompt();
  /// Adds the cache of another sequence, once the prompt has been read.
  void add(const KvCache& sequence);
  /// Appends the same tokens for the negative cache of each sequence.
  void add_counterparts(std::vector<Continuation>& parts);
  /// Gives one sequence the answer of another.
  void copy_answer(const KvCache& from, const KvCache& to);

 private:
  NegativeCaches(std::span<const std::uint32_t> prompt, const KvCache& first, KvCache cache);

  std::span<const std::uint32_t> prompt_;
  const KvCache* first_;
  std::map<const KvCache*, KvCache> caches_;  ///< by the sequence's own cache
};

}  // namespace hippocrypt::model
