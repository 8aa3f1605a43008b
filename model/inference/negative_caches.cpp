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

void NegativeCaches::add_counterparts(std::vector<Continuation>& parts) {
  for (const Continuation& own : std::vector{parts})
    parts.push_back({&caches_.at(own.cache), own.tokens});
}

void NegativeCaches::copy_answer(const KvCache& from, const KvCache& to) {
  caches_.at(&to).copy_after(prompt_.size(), caches_.at(&from));
}

}  // namespace hippocrypt::model
