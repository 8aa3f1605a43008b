#include "model/inference/sequence_writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "model/transformer/sampling.hpp"

namespace hippocrypt::model {
namespace {

std::vector<float> logits_of_choices(std::span<const TokenFilter::Choice> choices,
                                     std::span<const float> logits) {
  std::vector<float> own(choices.size());
  for (std::size_t i = 0; i < choices.size(); ++i) own[i] = logits[choices[i].token];
  return own;
}

float share_of_choices(std::uint32_t token, std::span<const TokenFilter::Choice> choices,
                       std::span<const float> logits) {
  // Models are too sure of their choices. This calibrates them on NEISS's development split.
  constexpr float temperature = 2;
  float relative_sum = 0;
  for (const TokenFilter::Choice& choice : choices)
    relative_sum += std::exp((logits[choice.token] - logits[token]) / temperature);
  return relative_sum > 1 ? 1 / relative_sum : 1;
}

}  // namespace

SequenceWriter::SequenceWriter(const GenerationRequest& request, std::size_t capacity,
                               std::size_t index)
    : request_{&request},
      // The last token needs no place in the cache.
      limit_{std::min(options().max_tokens, capacity - request.prompt.size() + 1)},
      state_{options().filter == nullptr ? TokenFilter::State{} : options().filter->start()},
      random_{options().seed, fmt::format("sampling {}", index)} {}

Status SequenceWriter::write(NextLogits logits) {
  std::vector<float> penalised{logits.own.begin(), logits.own.end()};
  if (options().decoding.is_guided()) {
    HIPPOCRYPT_TRY(penalised, guided_logprobs(options().decoding, logits));
  }
  apply_penalties(options().decoding, request_->prompt, sequence_.tokens, penalised);
  HIPPOCRYPT_TRY(const Choices choices, biased_choices(penalised));
  HIPPOCRYPT_TRY(const ChosenToken chosen, choose(choices, penalised));
  if (const auto likeliest = options().logprobs) {
    HIPPOCRYPT_TRY(const auto logprobs, log_softmax(logits.own));
    sequence_.scores.push_back(score_token(logprobs, chosen.token, *likeliest));
    sequence_.scores.back().share_of_choices = share_of_choices(chosen.token, choices, penalised);
  }
  append(chosen);
  return {};
}

Result<std::vector<SequenceWriter::Extension>> SequenceWriter::extensions(NextLogits logits,
                                                                          std::size_t count) const {
  HIPPOCRYPT_TRY(std::vector<float> penalised, guided_logprobs(options().decoding, logits));
  apply_penalties(options().decoding, request_->prompt, sequence_.tokens, penalised);
  HIPPOCRYPT_TRY(Choices choices, biased_choices(penalised));
  std::vector<Extension> found;
  if (options().filter == nullptr) {
    for (const auto [token, logprob] : highest_logprobs(penalised, count))
      found.push_back({{token, state_}, logprob, false, {}});
  } else {
    const std::uint32_t best = likeliest(logits_of_choices(choices, penalised), 1).front();
    const bool shortens = !options().filter->fits(choices[best], room());
    HIPPOCRYPT_TRY_VOID(keep_fitting(choices));
    for (const auto [at, logprob] : highest_logprobs(logits_of_choices(choices, penalised), count))
      found.push_back({choices[at], logprob, shortens, {}});
  }
  if (const auto others = options().logprobs) {
    HIPPOCRYPT_TRY(const auto logprobs, log_softmax(logits.own));
    for (Extension& one : found) {
      one.score = score_token(logprobs, one.choice.token, *others);
      one.score.share_of_choices = share_of_choices(one.choice.token, choices, penalised);
    }
  }
  return found;
}

void SequenceWriter::extend(const Extension& extension) {
  state_ = extension.choice.after;
  is_shortened_ |= extension.shortens;
  if (options().logprobs) sequence_.scores.push_back(extension.score);
  append({extension.choice.token});
}

Result<SequenceWriter::Choices> SequenceWriter::allowed_choices(std::size_t vocab) const {
  Choices choices = options().filter->choices(state_);
  if (options().filter->is_full()) {
    return Error{Errc::limit_exceeded,
                 "the schema has too many alternatives to follow; simplify it, or lower its counts "
                 "and lengths"};
  }
  std::erase_if(choices, [&](const auto& choice) { return choice.token >= vocab; });
  if (!choices.empty()) return choices;
  return Error{Errc::unsupported,
               "the model has no token for a character that the schema requires; use another "
               "model or change the schema"};
}

/// Returns the filter's choices, or none without a filter, and adds the request's bias to their
/// logits.
Result<SequenceWriter::Choices> SequenceWriter::biased_choices(std::span<float> logits) const {
  const TokenFilter* const filter = options().filter;
  if (filter == nullptr) return Choices{};
  HIPPOCRYPT_TRY(Choices choices, allowed_choices(logits.size()));
  if (!request_->bias) return choices;
  std::string text;
  for (const std::uint32_t token : sequence_.tokens) text += filter->bytes_of(token);
  std::vector<std::string_view> next;
  next.reserve(choices.size());
  for (const TokenFilter::Choice& choice : choices) next.push_back(filter->bytes_of(choice.token));
  std::vector<float> biased = logits_of_choices(choices, logits);
  request_->bias(text, next, biased);
  for (std::size_t i = 0; i < choices.size(); ++i) logits[choices[i].token] = biased[i];
  return choices;
}

/// Keeps the choices after which the filter's text can still be finished.
Status SequenceWriter::keep_fitting(Choices& choices) const {
  std::erase_if(choices, [&](const auto& one) { return !options().filter->fits(one, room()); });
  if (!choices.empty()) return {};
  return no_room_for_schema(room());
}

/// The first draw ignores the limit. So a text that was never shortened is the one that any higher
/// limit gives.
Result<ChosenToken> SequenceWriter::choose(const Choices& choices, std::span<float> logits) {
  if (request_->choose) return request_->choose(logits);
  if (options().filter == nullptr) {
    HIPPOCRYPT_TRY(const std::uint32_t token, draw(logits));
    return ChosenToken{token};
  }
  HIPPOCRYPT_TRY(TokenFilter::Choice choice, draw(choices, logits));
  if (!options().filter->fits(choice, room())) {
    is_shortened_ = true;
    Choices fitting = choices;
    HIPPOCRYPT_TRY_VOID(keep_fitting(fitting));
    HIPPOCRYPT_TRY(choice, draw(fitting, logits));
  }
  state_ = choice.after;
  return ChosenToken{choice.token};
}

Result<std::uint32_t> SequenceWriter::draw(std::span<float> logits) {
  const Decoding& decoding = options().decoding;
  HIPPOCRYPT_TRY(const auto sampling,
                 SamplingConfig::create({decoding.temperature, decoding.top_k, decoding.top_p}));
  apply_min_p(decoding, logits);
  return sample(logits, sampling, random_);
}

Result<TokenFilter::Choice> SequenceWriter::draw(const Choices& choices,
                                                 std::span<const float> logits) {
  std::vector<float> allowed = logits_of_choices(choices, logits);
  HIPPOCRYPT_TRY(const std::uint32_t index, draw(allowed));
  return choices[index];
}

void SequenceWriter::append(ChosenToken chosen) {
  sequence_.tokens.push_back(chosen.token);
  const bool is_filtered = options().filter != nullptr;
  if (chosen.is_last || (is_filtered && options().filter->is_complete(state_)) ||
      std::ranges::count(options().stop, chosen.token) > 0) {
    sequence_.reason = is_shortened_ ? FinishReason::length : FinishReason::stop;
  } else if (room() == 0 && is_filtered) {
    sequence_.reason = FinishReason::length;
  } else if (room() == 0) {
    sequence_.reason =
        limit_ == options().max_tokens ? FinishReason::max_tokens : FinishReason::context;
  }
}

}  // namespace hippocrypt::model
