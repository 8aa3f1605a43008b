#include "model/inference/generation_job.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::model {
namespace {

std::size_t sequences_of(const GenerationRequest& request) {
  return std::max<std::size_t>(request.options.copies, request.options.decoding.num_beams);
}

std::size_t capacity_of(const GenerationRequest& request, std::size_t context) {
  if (request.history != nullptr) context = request.history->capacity_tokens();
  return std::min(context, request.prompt.size() + std::min(context, request.options.max_tokens));
}

std::size_t own_cache_count(const GenerationRequest& request) {
  return sequences_of(request) - (request.history != nullptr ? 1 : 0);
}

/// Returns room for the negative prompt and the same answer, or 0 if no guided answer is written.
std::size_t negative_capacity_of(const GenerationRequest& request, std::size_t context) {
  if (!request.options.decoding.is_guided() || request.options.max_tokens == 0) return 0;
  return request.negative_prompt.size() + capacity_of(request, context) - request.prompt.size();
}

Status check_negative_prompt(const ModelConfig& config, const GenerationRequest& request) {
  if (!request.options.decoding.is_guided()) return {};
  HIPPOCRYPT_TRY_VOID(check_tokens(request.negative_prompt, config));
  if (negative_capacity_of(request, config->max_context) <= config->max_context) return {};
  return Error{Errc::limit_exceeded,
               "the answer would not fit into the model's context behind the negative prompt; ask "
               "for fewer tokens, or set guidance_scale to 1"};
}

}  // namespace

std::uint64_t cache_bytes_of(const ModelConfig& config, const GenerationRequest& request) {
  const std::size_t tokens =
      own_cache_count(request) * capacity_of(request, config->max_context) +
      sequences_of(request) * negative_capacity_of(request, config->max_context);
  return tokens * KvCache::bytes_per_token(config);
}

Status check_request(const ModelConfig& config, const GenerationRequest& request,
                     std::uint64_t cache_limit_bytes) {
  const GenerationOptions& options = request.options;
  if (options.copies == 0) return Error{Errc::out_of_range, "there must be at least one sequence"};
  if (options.max_tokens == 0 && !options.scores_prompt)
    return Error{Errc::out_of_range, "at least one token must be asked for"};
  if (options.decoding.num_beams > 1 && options.copies > options.decoding.num_beams)
    return Error{Errc::invalid_config,
                 "a beam search gives one sequence for each beam; ask for fewer, or sample"};
  HIPPOCRYPT_TRY_VOID(check_tokens(request.prompt, config));
  const std::size_t capacity = capacity_of(request, config->max_context);
  if (request.prompt.size() > capacity) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the prompt has {} tokens, but there is room for {}; shorten it",
                             request.prompt.size(), capacity)};
  }
  HIPPOCRYPT_TRY_VOID(check_negative_prompt(config, request));
  const std::uint64_t bytes = (capacity + negative_capacity_of(request, config->max_context)) *
                              KvCache::bytes_per_token(config);
  const bool overflows = sequences_of(request) > UINT64_MAX / bytes;
  if (!overflows && cache_bytes_of(config, request) <= cache_limit_bytes) return {};
  return Error{Errc::limit_exceeded,
               fmt::format("{} sequences of {} tokens need {} MiB of KV cache, above the limit of "
                           "{} MiB; ask for fewer sequences or tokens",
                           sequences_of(request), capacity, sequences_of(request) * bytes >> 20,
                           cache_limit_bytes >> 20)};
}

Status GenerationJob::begin(const Decoder& decoder, const KvCache* beginning) {
  cache_ = request_.history;
  if (cache_ == nullptr) {
    const std::size_t capacity = capacity_of(request_, decoder.config()->max_context);
    HIPPOCRYPT_TRY(KvCache own, KvCache::create(decoder.config(), capacity, UINT64_MAX));
    cache_ = &own_caches_.emplace_back(std::move(own));
  }
  if (!request_.options.scores_prompt) {
    if (beginning != nullptr) cache_->begin_with(*beginning);
    HIPPOCRYPT_TRY_VOID(decoder.skip_prefix(*cache_, request_.prompt));
  }
  const Status activated = decoder.activate(*cache_, request_.prompt);
  if (!request_.options.may_skip_adapter) HIPPOCRYPT_TRY_VOID(activated);
  if (!request_.options.scores_prompt) decoder.restore_prompt(*cache_, request_.prompt);
  if (const std::size_t capacity = negative_capacity_of(request_, decoder.config()->max_context)) {
    HIPPOCRYPT_TRY(NegativeCaches caches,
                   NegativeCaches::create(decoder, request_.negative_prompt, capacity, *cache_));
    negative_ = std::make_unique<NegativeCaches>(std::move(caches));
  }
  decoder_ = &decoder;
  HIPPOCRYPT_CHECK(cache_->tokens() < request_.prompt.size());
  unread_ = unread_.subspan(cache_->tokens());
  report_.read_tokens = unread_.size();
  return {};
}

std::vector<Continuation> GenerationJob::next(PassBudget& budget) {
  std::vector<Continuation> parts = is_reading() ? next_of_prompt(budget) : search_->next();
  if (negative_ && !is_reading()) negative_->add_counterparts(parts);
  for (const Continuation& part : parts)
    budget.tokens -= std::min(budget.tokens, part.tokens.size());
  return parts;
}

/// The negative prompt is read together with the prompt's end.
std::vector<Continuation> GenerationJob::next_of_prompt(PassBudget& budget) {
  const bool is_scored = request_.options.scores_prompt;
  std::size_t count = unread_.size();
  if (budget.divides_prompts) count = std::min(count, budget.tokens);
  if (is_scored) {
    count = std::min(count, budget.scored_tokens);
    budget.scored_tokens -= count;
  }
  if (count == 0) return {};
  std::vector<Continuation> parts{{cache_, unread_.first(count), is_scored ? count : 1}};
  if (negative_ && count == unread_.size()) parts.push_back(negative_->unread_prompt());
  return parts;
}

/// With guidance, the rows of the negative prompt follow those of all sequences.
std::vector<NextLogits> GenerationJob::last_logits(ConstMatrixView logits,
                                                   std::size_t sequences) const {
  const std::size_t first = logits.rows() - (negative_ ? 2 : 1) * sequences;
  std::vector<NextLogits> all(sequences);
  for (std::size_t i = 0; i < sequences; ++i) {
    all[i].own = logits.row(first + i);
    if (negative_) all[i].negative = logits.row(first + sequences + i);
  }
  return all;
}

Status GenerationJob::take(ConstMatrixView logits) {
  if (const std::size_t vocab = request_.options.vocab; vocab != 0)
    logits = logits.columns(0, std::min(vocab, logits.cols()));
  if (is_reading()) return take_of_prompt(logits);
  const std::size_t sequences = search_->next().size();
  HIPPOCRYPT_TRY_VOID(search_->take(last_logits(logits, sequences)));
  ++report_.steps;
  report_.stepped_tokens += sequences;
  report_.step_time = Clock::now() - began_ - report_.prompt_time;
  return {};
}

Status GenerationJob::take_of_prompt(ConstMatrixView logits) {
  const GenerationOptions& options = request_.options;
  const std::size_t scored =
      options.scores_prompt ? std::min(logits.rows(), unread_.size() - 1) : 0;
  for (std::size_t row = 0; row < scored; ++row) {
    HIPPOCRYPT_TRY(const auto logprobs, log_softmax(logits.row(row)));
    report_.prompt_scores.push_back(
        score_token(logprobs, unread_[row + 1], options.logprobs.value_or(0)));
  }
  unread_ = std::span{request_.prompt}.subspan(cache_->tokens());
  if (!is_reading()) decoder_->store_prompt(*cache_, request_.prompt);
  if (!is_reading() && options.max_tokens > 0) {
    begin_search();
    HIPPOCRYPT_TRY_VOID(search_->take(last_logits(logits, 1)));
  }
  report_.prompt_time = Clock::now() - began_;
  return {};
}

void GenerationJob::begin_search() {
  const std::size_t capacity = capacity_of(request_, cache_->capacity_tokens());
  std::vector<KvCache*> caches{cache_};
  while (caches.size() < sequences_of(request_)) {
    caches.push_back(&own_caches_.emplace_back(cache_->fork(capacity)));
    if (negative_) negative_->add(*caches.back());
  }
  search_ = request_.options.decoding.num_beams > 1 ? beam_search(request_, caches, negative_.get())
                                                    : sampling_search(request_, caches);
}

GenerationReport GenerationJob::finish() {
  if (search_) {
    report_.sequences = search_->finish();
  } else {
    const auto reason = is_reading() ? FinishReason::interrupted : FinishReason::max_tokens;
    report_.sequences.assign(request_.options.copies, {{}, reason});
  }
  return std::move(report_);
}

}  // namespace hippocrypt::model
