#include "model/inference/many_prompts.hpp"

#include <algorithm>
#include <list>
#include <numeric>

#include "hippocrypt/check.hpp"
#include "model/core/transpose.hpp"
#include "model/inference/sequence_writer.hpp"

namespace hippocrypt::model {
namespace {

/// A prompt under way.
struct Place {
  std::size_t prompt;
  KvCache cache;
  GenerationOptions options;
  SequenceWriter writer;
  std::span<const std::uint32_t> unread;  ///< the part of the prompt that is in no pass yet

  Place(std::size_t index, KvCache room, GenerationOptions own)
      : prompt{index},
        cache{std::move(room)},
        options{std::move(own)},
        writer{cache, options, index} {}
  Place(const Place&) = delete;  // the writer points at the cache
  Place& operator=(const Place&) = delete;
};

GenerationOptions options_for(std::size_t prompt_tokens, const ManyPromptsOptions& options) {
  GenerationOptions own = options.generation;
  if (options.answer_tokens) own.max_tokens = options.answer_tokens(prompt_tokens);
  return own;
}

Status write_next(Place& place, std::span<const float> logits, const ManyPromptsOptions& options) {
  if (options.choose) {
    HIPPOCRYPT_TRY(const ChosenToken chosen, options.choose(place.prompt, logits));
    place.writer.append(chosen.token, chosen.is_last);
  } else {
    HIPPOCRYPT_TRY_VOID(place.writer.write(logits));
  }
  return {};
}

/// Returns what the place adds to a pass, and counts it in `joined`. Without chunks, only the
/// tokens of prompts count.
Continuation next_tokens(Place& place, std::size_t chunk_tokens, std::size_t& joined) {
  if (place.unread.empty()) {
    if (chunk_tokens > 0) ++joined;
    return place.writer.next();
  }
  std::size_t count = place.unread.size();
  if (chunk_tokens > 0) count = std::min(count, chunk_tokens - std::min(chunk_tokens - 1, joined));
  const auto tokens = place.unread.first(count);
  place.unread = place.unread.subspan(count);
  joined += count;
  return {&place.cache, tokens};
}

/// Long prompts tend to have long answers, which would be written alone if they began last.
std::vector<std::size_t> longest_first(std::span<const std::vector<std::uint32_t>> prompts) {
  std::vector<std::size_t> order(prompts.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t i) { return prompts[i].size(); });
  return order;
}

/// New prompts join a pass until it has so many tokens, which bounds its memory. They also fill
/// one tile of a blind server.
constexpr std::size_t pass_prompt_tokens = 2048;

/// Returns the cache of the tokens with which all prompts begin. It is empty if there are none.
/// Each prompt keeps a last token of its own, behind which its logits are needed.
Result<KvCache> common_beginning(const Decoder& decoder, const ModelConfig& config,
                                 std::span<const std::vector<std::uint32_t>> prompts,
                                 std::uint64_t limit_bytes) {
  std::span<const std::uint32_t> common;
  if (prompts.size() > 1) common = prompts.front();
  for (const std::span<const std::uint32_t> prompt : prompts) {
    const auto own = prompt.first(std::max<std::size_t>(prompt.size(), 1) - 1);
    common = {common.begin(), std::ranges::mismatch(common, own).in1};
  }
  if (common.size() <= decoder.prefix_tokens()) common = {};  // The decoder has them already.
  HIPPOCRYPT_TRY(KvCache cache,
                 KvCache::create(config, std::max<std::size_t>(common.size(), 1), limit_bytes));
  HIPPOCRYPT_TRY(common, decoder.skip_prefix(cache, common));
  const Continuation first{&cache, common};
  if (!common.empty()) HIPPOCRYPT_TRY_VOID(decoder.advance({&first, 1}));
  return cache;
}

}  // namespace

Status answer_prompts(const Decoder& decoder, const ModelConfig& config,
                      std::span<const std::vector<std::uint32_t>> prompts,
                      const ManyPromptsOptions& options, const AnswerSink& sink) {
  HIPPOCRYPT_CHECK(options.generation.copies == 1 && options.side_by_side > 0);
  const std::uint64_t token_bytes = KvCache::bytes_per_token(config);
  HIPPOCRYPT_TRY(const KvCache beginning,
                 common_beginning(decoder, config, options.has_server ? prompts.first(0) : prompts,
                                  options.cache_limit_bytes));
  const std::vector<std::size_t> order = longest_first(prompts);
  const std::size_t chunk = options.has_server ? pass_prompt_tokens : options.chunk_tokens;
  const std::size_t full = chunk > 0 ? chunk : pass_prompt_tokens;
  std::list<Place> places;
  std::uint64_t bytes = 0;
  for (std::size_t waiting = 0; waiting < prompts.size() || !places.empty();) {
    std::vector<Continuation> next;
    std::size_t joined = 0;
    for (Place& place : places) next.push_back(next_tokens(place, chunk, joined));
    while (joined < full && waiting < prompts.size() && places.size() < options.side_by_side) {
      const std::span<const std::uint32_t> prompt = prompts[order[waiting]];
      const GenerationOptions own = options_for(prompt.size(), options);
      const std::size_t room = std::min(config->max_context, prompt.size() + own.max_tokens);
      if (!places.empty() && bytes + room * token_bytes > options.cache_limit_bytes) break;
      HIPPOCRYPT_TRY(KvCache cache, KvCache::create(config, room, options.cache_limit_bytes));
      cache.begin_with(beginning);
      Place& place = places.emplace_back(order[waiting++], std::move(cache), own);
      HIPPOCRYPT_TRY(place.unread,
                     decoder.skip_prefix(place.cache, prompt.subspan(beginning.tokens())));
      if (place.unread.empty()) return Error{Errc::out_of_range, "a prompt has no tokens"};
      next.push_back(next_tokens(place, chunk, joined));
      bytes += room * token_bytes;
    }
    HIPPOCRYPT_TRY(const Matrix logits, decoder.advance(next));
    const Matrix rows = transposed<float>(logits);
    std::size_t row = 0;
    for (auto place = places.begin(); place != places.end(); ++row) {
      if (place->unread.empty()) HIPPOCRYPT_TRY_VOID(write_next(*place, rows.row(row), options));
      if (!place->writer.done()) {
        ++place;
        continue;
      }
      bytes -= place->cache.capacity_tokens() * token_bytes;
      if (!sink(place->prompt, place->writer.take()))
        return Error{Errc::cancelled, "stopped before the last prompt"};
      place = places.erase(place);
    }
  }
  return {};
}

}  // namespace hippocrypt::model
