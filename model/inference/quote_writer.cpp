#include "model/inference/quote_writer.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <nlohmann/json.hpp>
#include <numeric>
#include <utility>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::model {
namespace {

/// A value that comes again is dropped, and after this many the list must end. Forbidding it would
/// force the model to go on quoting, and so to write a fact that it never meant.
constexpr std::size_t max_repeated_values = 2;
/// A token whose logit is this far below the largest adds nothing to a sum of probabilities.
constexpr float negligible_logit_gap = 16.0F;
/// A kind is plausible if its probability is this share of the likeliest token's. Both numbers were
/// chosen on PHEE's development split.
constexpr float plausible_kind_ratio = 0.3F;
constexpr double least_tentative_probability = 0.1;

enum class Spelled : std::uint8_t { wrongly, partly, wholly };

/// Judges one character of a value, in lower case, of which only the last byte is new.
Spelled judge_spelling(std::string_view bytes, bool is_json) {
  const auto if_among = [&](std::string_view allowed, Spelled spelled) {
    return allowed.find(bytes.back()) == std::string_view::npos ? Spelled::wrongly : spelled;
  };
  if (is_json && static_cast<unsigned char>(bytes.front()) < 0x20) return Spelled::wrongly;
  if (!is_json || bytes.front() != '\\') {
    if (utf8_sequence_size(bytes) > 0) return Spelled::wholly;
    return unfinished_utf8_suffix(bytes) == bytes.size() ? Spelled::partly : Spelled::wrongly;
  }
  const std::size_t size = bytes.size();
  if (size == 1 || bytes == "\\u") return Spelled::partly;
  if (size == 2) return if_among("\"\\/bfnrt", Spelled::wholly);
  const bool is_pair = size > 3 && bytes[2] == 'd' && bytes[3] >= '8';  // of UTF-16 surrogates
  if (is_pair && size == 4) return if_among("89ab", Spelled::partly);
  if (size >= 7 && size <= 9)
    return if_among(std::string_view{"\\ud"}.substr(size - 7, 1), Spelled::partly);
  if (size == 10) return if_among("cdef", Spelled::partly);
  return if_among("0123456789abcdef",
                  size == (is_pair ? 12U : 6U) ? Spelled::wholly : Spelled::partly);
}

/// SentencePiece tokenizers put a space before the answer.
std::string_view without_first_space(std::string_view answer) {
  return answer.substr(answer.starts_with(' ') ? 1 : 0);
}

/// Returns the probability of each of a token's bytes, given those before it. A token such as ","
/// both ends a value and begins the next, which must not share their probabilities. What the model
/// gives to forbidden tokens counts against the first byte.
std::vector<double> byte_probabilities(const TokenTrie& tokens, std::span<const TokenId> allowed,
                                       std::span<const float> logits, float largest,
                                       std::string_view bytes) {
  const auto weight = [largest](float logit) { return std::exp(double{logit} - double{largest}); };
  std::vector<double> mass(bytes.size() + 1);  // of the tokens that begin with so many of the bytes
  for (const TokenId token : allowed) {
    const auto agreed = std::ranges::mismatch(bytes, tokens.bytes_of(token)).in1 - bytes.begin();
    mass[static_cast<std::size_t>(agreed)] += weight(logits[token]);
  }
  std::partial_sum(mass.rbegin(), mass.rend(), mass.rbegin());
  mass.front() = 0.0;
  for (const float logit : logits) {
    if (logit >= largest - negligible_logit_gap) mass.front() += weight(logit);
  }
  std::vector<double> shares;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    shares.push_back(mass[i] > 0.0 ? std::min(mass[i + 1] / mass[i], 1.0) : 0.0);
  }
  return shares;
}

}  // namespace

QuoteWriter::QuoteWriter(const TokenTrie& tokens, std::span<const std::string> kinds,
                         std::string_view text, Options options)
    : tokens_{&tokens}, text_{text, !options.has_lines}, options_{std::move(options)}, states_(1) {
  HIPPOCRYPT_CHECK(options_.dictated.empty() || !options_.tries_plausible_kinds);
  if (!options_.is_free && text_.starts().empty()) return;  // No value can be written.
  for (const std::string& kind : kinds) {
    openings_.push_back(options_.has_lines ? kind + ": " : nlohmann::json(kind).dump() + ":[\"");
  }
}

Result<TokenId> QuoteWriter::write(std::span<const float> logits) {
  if (!std::ranges::all_of(logits, [](float logit) { return std::isfinite(logit); })) {
    return Error{Errc::not_finite, "the model's output is not finite; check its adapter"};
  }
  const float largest = std::ranges::max(logits);
  const std::vector<TokenId> allowed = allowed_tokens(logits, largest);
  const bool is_dictated = !options_.dictated.empty();
  std::string_view rest = options_.dictated;
  if (is_dictated) rest.remove_prefix(without_first_space(answer_).size());
  const TokenId* best = nullptr;
  for (const TokenId& token : allowed) {
    const std::string_view bytes = tokens_->bytes_of(token);
    const std::string_view own = answer_.empty() ? without_first_space(bytes) : bytes;
    if (is_dictated && !rest.starts_with(own)) continue;
    if (best == nullptr || logits[token] > logits[*best]) best = &token;
  }
  const std::optional<TokenId> end = rest.empty() ? likeliest_end(logits) : std::nullopt;
  const bool prefers_end = end && (best == nullptr || logits[*end] > logits[*best]);
  if (const TokenId* plausible = first_plausible_kind(allowed, logits, largest)) {
    is_tentative_ = is_tentative_ || prefers_end || plausible != best;
    best = plausible;
  } else if (prefers_end) {
    states_.front().phase = Phase::complete;
    return *end;
  }
  is_stuck_ = best == nullptr;
  if (is_stuck_) return TokenId{0};
  const std::string_view bytes = tokens_->bytes_of(*best);
  const std::vector<double> shares = byte_probabilities(*tokens_, allowed, logits, largest, bytes);
  for (std::size_t i = 0; i < bytes.size(); ++i) append(bytes[i], shares[i]);
  return *best;
}

/// Returns nothing unless a line has just ended.
std::optional<TokenId> QuoteWriter::likeliest_end(std::span<const float> logits) const {
  const State& state = states_.front();
  const std::span<const TokenId> ends = tokens_->left_out();
  const bool may_end = options_.has_lines && state.phase == Phase::kind && state.pending.empty();
  if (!may_end || ends.empty()) return std::nullopt;
  return std::ranges::max(ends, {}, [logits](TokenId token) { return logits[token]; });
}

/// Returns the token that leads to that kind, or null if the choice is left to greedy decoding.
const TokenId* QuoteWriter::first_plausible_kind(std::span<const TokenId> allowed,
                                                 std::span<const float> logits,
                                                 float largest) const {
  const State& state = states_.front();
  if (!options_.tries_plausible_kinds || !options_.has_lines || state.phase != Phase::kind)
    return nullptr;
  const float least = largest + std::log(plausible_kind_ratio);
  for (const std::string& opening : openings_) {
    const TokenId* best = nullptr;
    for (const TokenId& token : allowed) {
      if (logits[token] < (best == nullptr ? least : logits[*best])) continue;
      const std::string line = state.pending + std::string{tokens_->bytes_of(token)};
      if (opening.starts_with(line) || line.starts_with(opening)) best = &token;
    }
    if (best != nullptr) return best;
  }
  return nullptr;
}

std::vector<TokenId> QuoteWriter::allowed_tokens(std::span<const float> logits, float largest) {
  std::vector<TokenId> allowed;
  // A free value allows nearly the whole trie, so only the tokens that matter are tried.
  if (options_.is_free && states_.front().phase == Phase::value) {
    std::ranges::copy_if(tokens_->tokens(), std::back_inserter(allowed), [&](TokenId token) {
      if (logits[token] < largest - negligible_logit_gap) return false;
      std::size_t depth = 0;
      return std::ranges::all_of(tokens_->bytes_of(token),
                                 [&](char c) { return step(depth++, c); });
    });
  }
  if (!allowed.empty()) return allowed;
  return tokens_->walk([this](std::size_t depth, char byte) { return step(depth, byte); });
}

/// Sets the state behind the one at `depth`, and returns whether `byte` may come there.
bool QuoteWriter::step(std::size_t depth, char byte) {
  if (states_.size() == depth + 1) states_.emplace_back();
  const State& from = states_[depth];
  State& to = states_[depth + 1];
  to.phase = from.phase;
  to.next_kind = from.next_kind;
  to.may_repeat = from.may_repeat;
  to.pending.clear();
  if (from.phase == Phase::start && byte == ' ') return depth == 0 && answer_.empty();
  if (options_.has_lines) return step_in_lines(depth, byte);
  const auto enter = [&to](Phase phase) {
    to.phase = phase;
    return true;
  };
  switch (from.phase) {
    case Phase::start:
      return byte == '{' && enter(Phase::kind);
    case Phase::kind:
      if (byte == '}' && from.next_kind == 0 && from.pending.empty()) return enter(Phase::complete);
      return step_in_kind(from, byte, to);
    case Phase::value:
      return step_in_value(from, byte, to);
    case Phase::after_value:
      if (byte == ']') return enter(Phase::after_list);
      return byte == ',' && repeats_ < max_repeated_values && enter(Phase::before_value);
    case Phase::before_value:
      return byte == '"' && open_value(to);
    case Phase::after_list:
      if (byte == '}') return enter(Phase::complete);
      return byte == ',' && from.next_kind < openings_.size() && enter(Phase::kind);
    case Phase::complete:
      break;
  }
  return false;
}

bool QuoteWriter::step_in_lines(std::size_t depth, char byte) {
  const State& from = states_[depth];
  State& to = states_[depth + 1];
  if (from.phase == Phase::value) return step_in_value(from, byte, to);
  if (from.phase == Phase::complete) return false;
  if (byte == '\n' && from.pending.empty()) {
    to.phase = from.phase == Phase::start ? Phase::kind : Phase::complete;
    return true;
  }
  // No token reaches into the next line, as the value that ends decides which kinds may follow.
  const bool crosses_lines = depth > 0 && from.pending.empty();
  return from.phase == Phase::kind && !crosses_lines && step_in_kind(from, byte, to);
}

bool QuoteWriter::step_in_kind(const State& from, char byte, State& to) const {
  const std::size_t at = from.pending.size();
  for (std::size_t kind = from.next_kind - (from.may_repeat ? 1 : 0); kind < openings_.size();
       ++kind) {
    const std::string& opening = openings_[kind];
    if (opening.size() <= at || opening[at] != byte || !opening.starts_with(from.pending)) continue;
    if (opening.size() == at + 1) {
      to.next_kind = kind + 1;
      return open_value(to);
    }
    to.pending.assign(opening, 0, at + 1);
    return true;
  }
  return false;
}

bool QuoteWriter::open_value(State& to) const {
  to.phase = Phase::value;
  to.has_text = false;
  to.matches = text_.starts();
  return true;
}

bool QuoteWriter::step_in_value(const State& from, char byte, State& to) const {
  if (byte == (options_.has_lines ? '\n' : '"') && from.pending.empty()) {
    to.phase = options_.has_lines ? Phase::kind : Phase::after_value;
    if (options_.is_free) return from.has_text;
    return std::ranges::any_of(from.matches, [&](ByteRange match) { return text_.is_span(match); });
  }
  to.has_text = true;
  if (!from.pending.empty()) to.pending = from.pending;
  to.pending += from.pending.ends_with('\\') ? byte : to_lower(byte);
  text_.follow(from.matches, to.pending, to.matches);
  if (to.matches.empty() && !options_.is_free) return false;
  const Spelled spelled = judge_spelling(to.pending, !options_.has_lines);
  if (spelled == Spelled::wholly) to.pending.clear();
  return spelled != Spelled::wrongly;
}

void QuoteWriter::append(char byte, double probability) {
  // The token was allowed as a whole, so a repetition inside it must not forbid its rest.
  const std::size_t repeats = std::exchange(repeats_, 0);
  const bool is_allowed = step(0, byte);
  HIPPOCRYPT_CHECK(is_allowed);
  const Phase before = states_[0].phase, after = states_[1].phase;
  const bool is_new_kind = states_[1].next_kind != states_[0].next_kind;
  repeats_ = is_new_kind ? 0 : repeats;
  if (is_new_kind) in_list_.clear();
  answer_ += byte;
  if (before != Phase::value && after == Phase::value) value_begin_ = answer_.size();
  probability_ *= probability;
  if (before == Phase::value && after != Phase::value) {
    end_value();
    states_[1].may_repeat = options_.has_lines && repeats_ < max_repeated_values;
  }
  std::swap(states_[0], states_[1]);
}

void QuoteWriter::end_value() {
  const std::string written = answer_.substr(value_begin_, answer_.size() - value_begin_ - 1);
  const std::string value =
      options_.has_lines ? written : nlohmann::json::parse('"' + written + '"').get<std::string>();
  Quote quote{.kind = states_.front().next_kind - 1,
              .value = with_single_spaces(value),
              .places = {},
              .probability = std::exchange(probability_, 1.0)};
  if (!in_list_.insert(written).second) ++repeats_;
  const bool is_known = std::ranges::any_of(quotes_, [&](const Quote& known) {
    return known.kind == quote.kind && lower(known.value) == lower(quote.value);
  });
  const bool is_doubtful =
      std::exchange(is_tentative_, false) && quote.probability < least_tentative_probability;
  if (is_known || is_doubtful || quote.value.empty()) return;
  std::ranges::copy_if(states_.front().matches, std::back_inserter(quote.places),
                       [&](ByteRange match) { return text_.is_span(match); });
  quotes_.push_back(std::move(quote));
}

}  // namespace hippocrypt::model
