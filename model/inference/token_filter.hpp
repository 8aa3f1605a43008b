#pragma once
// Which tokens may come next if the text is to follow an automaton.

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "model/inference/byte_automaton.hpp"
#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

Error no_room_for_schema(std::size_t tokens);

/// For any number of texts side by side, each with a state of its own; one thread at a time.
class TokenFilter {
 public:
  using State = ByteAutomaton::State;
  struct Choice {
    TokenId token;
    State after;
  };

  /// `ends` are the tokens with which a model ends a text.
  TokenFilter(Tokenizer tokenizer, ByteAutomaton automaton, std::vector<TokenId> ends);

  State start() const { return automaton_.start(); }
  /// Returns the tokens that may come next if there is room for any number. The result is valid
  /// until the next call.
  const std::vector<Choice>& choices(State state);
  /// Returns whether the text is sure to be finished within `room` tokens, `choice` among them. If
  /// so, the same holds for one of the next choices and one token less.
  bool fits(const Choice& choice, std::size_t room);
  /// Whether the text is finished and nothing can follow.
  bool is_complete(State state);
  /// Returns whether choices were left out because the automaton reached its memory limit.
  bool is_full() const { return automaton_.is_full(); }
  /// Returns the bytes that `token` adds to a text; none for a special token or one that ends it.
  std::string_view bytes_of(TokenId token) const;

 private:
  State after(State state, std::string_view text);
  std::size_t tokens_to_end(State state);

  Tokenizer tokenizer_;
  ByteAutomaton automaton_;
  std::vector<TokenId> ends_;
  std::vector<bool> is_silent_;  ///< by token: bytes_of() is empty
  std::unordered_map<State, std::vector<Choice>> known_;
  std::size_t known_choices_ = 0;
  std::unordered_set<std::string> token_texts_;  ///< filled when first needed
  std::size_t longest_token_ = 0;
  std::unordered_map<State, std::size_t> tokens_to_end_;
};

}  // namespace hippocrypt::model
