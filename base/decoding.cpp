#include "base/decoding.hpp"

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <vector>

namespace hippocrypt {

std::span<const DecodingSetting> decoding_settings() {
  using Limits = std::numeric_limits<double>;
  static const std::vector<DecodingSetting> settings{
      {"temperature", &Decoding::temperature, 0, Limits::max(), "0 (greedy) or above",
       "Sampling temperature; 0 does not sample"},
      {"top_k", &Decoding::top_k, 0, UINT32_MAX, "an integer from 0",
       "Sample from the k likeliest tokens; 0: from all"},
      {"top_p", &Decoding::top_p, Limits::min(), 1, "above 0 and at most 1",
       "Sample from the likeliest tokens whose probabilities add up to this (nucleus sampling)"},
      {"min_p", &Decoding::min_p, 0, 1, "from 0 to 1",
       "Sample from the tokens that have at least this share of the highest probability"},
      {"num_beams", &Decoding::num_beams, 1, 32, "an integer from 1 to 32",
       "Number of beams of a beam search; 1: no search"},
      {"length_penalty", &Decoding::length_penalty, -10, 10, "from -10 to 10",
       "Power of the length by which a beam's score is divided; higher favours longer answers"},
      {"repetition_penalty", &Decoding::repetition_penalty, 0.01, 100, "from 0.01 to 100",
       "Factor against tokens that the prompt or the answer already has; 1: none"},
      {"presence_penalty", &Decoding::presence_penalty, -2, 2, "from -2 to 2",
       "Amount that is subtracted from the logit of a token that the answer already has"},
      {"frequency_penalty", &Decoding::frequency_penalty, -2, 2, "from -2 to 2",
       "Amount that is subtracted from a token's logit for each time that the answer has it"},
      {"no_repeat_ngram_size", &Decoding::no_repeat_ngram_size, 0, 1000,
       "an integer from 0 to 1000",
       "Forbid runs of this many tokens that the prompt or the answer already has; 0: none"},
      {"guidance_scale", &Decoding::guidance_scale, 1, 10, "from 1 to 10",
       "Classifier-free guidance: favour tokens that are likelier with the input than with an "
       "empty one; 1: none"},
      {"quote_threshold", &Decoding::quote_threshold, 0, 1, "from 0 to 1",
       "Score above which an adapter's sentence selector quotes a sentence of the input in the "
       "answer; 1: no quotes"},
      {"mention_bonus", &Decoding::mention_bonus, 0, 100, "from 0 to 100",
       "Amount that a listed value's logit gains for each rare piece of its name in the input; 0: "
       "none"},
      {"loop_guard", &Decoding::loop_guard, 0, 1, "true or false",
       "End an answer that repeats itself more often than its input does, without the repeats"}};
  return settings;
}

const DecodingSetting* find_decoding_setting(std::string_view key) {
  for (const DecodingSetting& setting : decoding_settings()) {
    if (setting.key == key) return &setting;
  }
  return nullptr;
}

bool DecodingSetting::accepts(double value) const {
  return value >= low && value <= high && (is_real() || value == std::floor(value));
}

double DecodingSetting::value_in(const Decoding& decoding) const {
  return std::visit([&](auto field) { return static_cast<double>(decoding.*field); }, member);
}

std::string DecodingSetting::text_in(const Decoding& decoding) const {
  std::string text =
      std::visit([&](auto field) { return fmt::to_string(decoding.*field); }, member);
  if (is_real() && text.find_first_of(".e") == std::string::npos) text += ".0";
  return text;
}

void DecodingSetting::set(Decoding& decoding, double value) const {
  std::visit([&]<class T>(T Decoding::*field) { decoding.*field = static_cast<T>(value); }, member);
}

Result<Decoding> with_changes(Decoding decoding, const DecodingChanges& changes) {
  for (const auto& [key, value] : changes) {
    const DecodingSetting* const setting = find_decoding_setting(key);
    if (setting == nullptr)
      return Error{Errc::invalid_config,
                   fmt::format("'{}' is not a decoding setting; check its spelling", key)};
    if (!setting->accepts(value))
      return Error{Errc::invalid_config,
                   fmt::format("{} must be {}, not {}", key, setting->allowed, value)};
    setting->set(decoding, value);
  }
  if (!decoding.samples() || decoding.num_beams == 1) return decoding;
  if (changes.contains("temperature") == changes.contains("num_beams")) {
    return Error{Errc::invalid_config,
                 "beam search does not sample; set temperature to 0, or num_beams to 1"};
  }
  if (changes.contains("temperature")) {
    decoding.num_beams = 1;
  } else {
    decoding.temperature = 0;
  }
  return decoding;
}

std::string decoding_text(const Decoding& decoding) {
  std::string text;
  for (const DecodingSetting& setting : decoding_settings()) {
    if (setting.value_in(decoding) == setting.value_in({})) continue;
    if (!text.empty()) text += ", ";
    text += fmt::format("{} = {}", setting.key, setting.text_in(decoding));
  }
  return text;
}

}  // namespace hippocrypt
