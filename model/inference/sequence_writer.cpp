#include "model/inference/sequence_writer.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hippocrypt::model {

SequenceWriter::SequenceWriter(KvCache& cache, const GenerationOptions& options, std::size_t index)
    : cache_{&cache},
      options_{&options},
      state_{options.filter == nullptr ? TokenFilter::State{} : options.filter->start()},
      random_{options.seed, fmt::format("sampling {}", index)} {}

Result<std::uint32_t> SequenceWriter::write(std::span<const float> logits) {
  if (options_->vocab != 0) logits = logits.first(std::min(options_->vocab, logits.size()));
  HIPPOCRYPT_TRY(const std::uint32_t token, choose(logits));
  append(token, false);
  return token;
}

void SequenceWriter::append(std::uint32_t token, bool is_last) {
  sequence_.tokens.push_back(token);
  if (is_last) sequence_.reason = FinishReason::stop;
  done_ = is_last || finished();
}

/// The first draw ignores the limit. So a text that was never shortened is the one that any higher
/// limit gives.
Result<std::uint32_t> SequenceWriter::choose(std::span<const float> logits) {
  if (options_->filter == nullptr) return sample(logits, options_->sampling, random_);
  TokenFilter& filter = *options_->filter;
  const std::size_t uncached = cache_->capacity_tokens() - cache_->tokens() + 1;
  const std::size_t room = std::min(options_->max_tokens - sequence_.tokens.size(), uncached);
  std::vector<TokenFilter::Choice> choices = filter.choices(state_);
  if (filter.is_full()) {
    return Error{Errc::limit_exceeded,
                 "the schema has too many alternatives to follow; simplify it, or lower its counts "
                 "and lengths"};
  }
  std::erase_if(choices, [&](const auto& choice) { return choice.token >= logits.size(); });
  if (choices.empty()) {
    return Error{Errc::unsupported,
                 "the model has no token for a character that the schema requires; use another "
                 "model or change the schema"};
  }
  HIPPOCRYPT_TRY(TokenFilter::Choice choice, draw(choices, logits));
  if (!filter.fits(choice, room)) {
    is_shortened_ = true;
    std::erase_if(choices, [&](const auto& other) { return !filter.fits(other, room); });
    if (choices.empty()) {
      return Error{Errc::limit_exceeded,
                   fmt::format("there is room for {} tokens, too few for any text that fits the "
                               "schema; allow more tokens or shorten the prompt",
                               room)};
    }
    HIPPOCRYPT_TRY(choice, draw(choices, logits));
  }
  state_ = choice.after;
  return choice.token;
}

Result<TokenFilter::Choice> SequenceWriter::draw(std::span<const TokenFilter::Choice> choices,
                                                 std::span<const float> logits) {
  std::vector<float> allowed(choices.size());
  for (std::size_t i = 0; i < choices.size(); ++i) allowed[i] = logits[choices[i].token];
  HIPPOCRYPT_TRY(const std::uint32_t index, sample(allowed, options_->sampling, random_));
  return choices[index];
}

bool SequenceWriter::finished() {
  const auto& stop = options_->stop;
  const bool is_filtered = options_->filter != nullptr;
  const bool complete = is_filtered && options_->filter->is_complete(state_);
  if (complete || std::find(stop.begin(), stop.end(), sequence_.tokens.back()) != stop.end()) {
    sequence_.reason = is_shortened_ ? FinishReason::length : FinishReason::stop;
  } else if (sequence_.tokens.size() == options_->max_tokens) {
    sequence_.reason = is_filtered ? FinishReason::length : FinishReason::max_tokens;
  } else if (cache_->tokens() == cache_->capacity_tokens()) {
    sequence_.reason = is_filtered ? FinishReason::length : FinishReason::context;
  } else {
    return false;
  }
  return true;
}

}  // namespace hippocrypt::model
