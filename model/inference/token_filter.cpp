#include "model/inference/token_filter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace hippocrypt::model {
namespace {

constexpr std::size_t max_known_choices = std::size_t{1} << 23;  // 64 MiB
constexpr std::size_t no_ending = std::numeric_limits<std::size_t>::max() / 2;
/// Endings are spelled with tokens of at most this many bytes, which bounds the search.
constexpr std::size_t max_ending_token_bytes = 32;

}  // namespace

Error no_room_for_schema(std::size_t tokens) {
  return {Errc::limit_exceeded,
          fmt::format("there is room for {} tokens, too few for any text that fits the schema; "
                      "allow more tokens or shorten the prompt",
                      tokens)};
}

TokenFilter::TokenFilter(Tokenizer tokenizer, ByteAutomaton automaton, std::vector<TokenId> ends)
    : tokenizer_{std::move(tokenizer)},
      automaton_{std::move(automaton)},
      ends_{std::move(ends)},
      is_silent_(tokenizer_.parts().tokens.size()) {
  for (const TokenId token : ends_) {
    if (token < is_silent_.size()) is_silent_[token] = true;
  }
}

const std::vector<TokenFilter::Choice>& TokenFilter::choices(State state) {
  if (const auto found = known_.find(state); found != known_.end()) return found->second;
  std::vector<Choice> choices;
  for (TokenId token = 0; token < is_silent_.size(); ++token) {
    const std::string_view bytes = bytes_of(token);
    if (bytes.empty()) continue;
    const State behind = after(state, bytes);
    if (behind != ByteAutomaton::dead) choices.push_back({token, behind});
  }
  if (automaton_.ends(state)) {
    for (const TokenId token : ends_) choices.push_back({token, state});
  }
  if (known_choices_ + choices.size() > max_known_choices) {
    known_.clear();
    known_choices_ = 0;
  }
  known_choices_ += choices.size();
  return known_.emplace(state, std::move(choices)).first->second;
}

bool TokenFilter::fits(const Choice& choice, std::size_t room) {
  const std::size_t bytes = automaton_.bytes_to_end(choice.after);
  if (bytes < room) return true;
  return bytes / max_ending_token_bytes < room && tokens_to_end(choice.after) < room;
}

bool TokenFilter::is_complete(State state) {
  if (!automaton_.ends(state)) return false;
  for (int byte = 0; byte < 256; ++byte) {
    if (automaton_.next(state, static_cast<std::uint8_t>(byte)) != ByteAutomaton::dead)
      return false;
  }
  return true;
}

std::string_view TokenFilter::bytes_of(TokenId token) const {
  return is_silent_[token] ? std::string_view{} : tokenizer_.parts().tokens[token];
}

TokenFilter::State TokenFilter::after(State state, std::string_view text) {
  for (const char c : text) {
    state = automaton_.next(state, static_cast<std::uint8_t>(c));
    if (state == ByteAutomaton::dead) break;
  }
  return state;
}

/// Returns the fewest tokens that spell the first of the shortest endings. The ending of each state
/// on the way is the rest of that one, so their counts are found and kept too.
std::size_t TokenFilter::tokens_to_end(State state) {
  if (const auto found = tokens_to_end_.find(state); found != tokens_to_end_.end()) {
    return found->second;
  }
  if (token_texts_.empty()) {
    for (TokenId token = 0; token < is_silent_.size(); ++token) {
      const std::string_view bytes = bytes_of(token);
      if (bytes.size() > max_ending_token_bytes) continue;
      token_texts_.emplace(bytes);
      longest_token_ = std::max(longest_token_, bytes.size());
    }
  }
  std::string ending;
  std::vector<State> way{state};
  while (!automaton_.ends(way.back())) {
    const std::uint8_t byte = automaton_.byte_towards_end(way.back());
    ending += static_cast<char>(byte);
    way.push_back(automaton_.next(way.back(), byte));
    if (way.back() == ByteAutomaton::dead) return tokens_to_end_[state] = no_ending;
  }
  std::vector<std::size_t> counts(way.size(), 0);
  for (std::size_t at = ending.size(); at-- > 0;) {
    const auto [known, is_new] = tokens_to_end_.try_emplace(way[at], no_ending);
    const std::size_t longest = is_new ? std::min(longest_token_, ending.size() - at) : 0;
    for (std::size_t size = 1; size <= longest; ++size) {
      if (!token_texts_.contains(ending.substr(at, size))) continue;
      known->second = std::min(known->second, counts[at + size] + 1);
    }
    counts[at] = known->second;
  }
  return counts.front();
}

}  // namespace hippocrypt::model
