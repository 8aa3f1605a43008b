#include "model/inference/negative_caches.hpp"

namespace hippocrypt::model {

NegativeCaches::NegativeCaches(std::span<const std::uint32_t> prompt, const KvCache& first,
                               KvCache cache)
    : prompt_{prompt}, first_{&first} {
  caches_.emplace(first_, std::move(cache));
}

Result<NegativeCaches> NegativeCaches::create(const Decoder& decoder,
                                              std::span<const std::uint32_t> negative_prompt,
                                              std::size_t capacity, const KvCache& first) {
  HIPPOCRYPT_TRY(KvCache cache, KvCache::create(decoder.config(), capacity, UINT64_MAX));
  HIPPOCRYPT_TRY_VOID(decoder.skip_prefix(cache, negative_prompt));
  HIPPOCRYPT_TRY_VOID(decoder.activate(cache, negative_prompt));
  return NegativeCaches{negative_prompt, first, std::move(cache)};
}

Continuation NegativeCaches::unread_prompt() {
  KvCache& cache = caches_.at(first_);
  return {&cache, prompt_.subspan(cache.tokens())};
}

void NegativeCaches::add(const KvCache& sequence) {
  const KvCache& first = caches_.at(first_);
  caches_.emplace(&sequence, first.fork(first.capacity_tokens()));
}

Continuation NegativeCaches::counterpart(const Continuation& next) {
  return {&caches_.at(next.cache), next.tokens};
}

void NegativeCaches::copy_answer(const KvCache& from, const KvCache& to) {
  const KvCache& source = caches_.at(&from);
  KvCache& target = caches_.at(&to);
  target.truncate(prompt_.size());
  target.continue_with(source, source.tokens());
}

}  // namespace hippocrypt::model
