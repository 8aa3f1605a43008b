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
  sequence_.tokens.push_back(token);
  done_ = finished();
  return token;
}

Result<std::uint32_t> SequenceWriter::choose(std::span<const float> logits) {
  if (options_->filter == nullptr) return sample(logits, options_->sampling, random_);
  const std::size_t uncached = cache_->capacity_tokens() - cache_->tokens() + 1;
  const std::size_t room = std::min(options_->max_tokens - sequence_.tokens.size(), uncached);
  std::span<const TokenFilter::Choice> choices = options_->filter->choices(state_, room);
  const auto has_logit = [&logits](const auto& choice) { return choice.token < logits.size(); };
  std::vector<TokenFilter::Choice> fewer;
  if (!std::ranges::all_of(choices, has_logit)) {
    std::ranges::copy_if(choices, std::back_inserter(fewer), has_logit);
    choices = fewer;
  }
  std::vector<float> allowed(choices.size());
  for (std::size_t i = 0; i < choices.size(); ++i) allowed[i] = logits[choices[i].token];
  if (choices.empty()) {
    return Error{Errc::limit_exceeded,
                 fmt::format("there is room for {} tokens, too few for any text that fits the "
                             "schema; allow more tokens or shorten the prompt",
                             room)};
  }
  HIPPOCRYPT_TRY(const std::uint32_t index, sample(allowed, options_->sampling, random_));
  state_ = choices[index].after;
  return choices[index].token;
}

bool SequenceWriter::finished() {
  const auto& stop = options_->stop;
  const bool complete = options_->filter != nullptr && options_->filter->is_complete(state_);
  if (complete || std::find(stop.begin(), stop.end(), sequence_.tokens.back()) != stop.end()) {
    sequence_.reason = FinishReason::stop;
  } else if (sequence_.tokens.size() == options_->max_tokens) {
    sequence_.reason = FinishReason::max_tokens;
  } else if (cache_->tokens() == cache_->capacity_tokens()) {
    sequence_.reason = FinishReason::context;
  } else {
    return false;
  }
  return true;
}

}  // namespace hippocrypt::model
