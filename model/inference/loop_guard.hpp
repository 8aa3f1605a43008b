#pragma once
// Notices that an answer has fallen into a loop, and says where it should have ended. It never
// changes a choice of the model, so it adds no words, and other answers stay as they are.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "model/tokenizer/tokenizer.hpp"

namespace hippocrypt::model {

/// A loop is a passage that directly follows itself, more often than the prompt contains it.
class LoopGuard {
 public:
  /// The tokenizer must outlive it.
  LoopGuard(const Tokenizer& tokenizer, std::span<const TokenId> prompt)
      : tokenizer_{&tokenizer}, prompt_{letters_of(prompt)} {}

  /// Takes the answer's next token. If that shows a loop, it returns how many tokens to keep. At
  /// the token limit, where the answer is cut anyway, less evidence is enough.
  std::optional<std::size_t> push(TokenId token, bool is_at_limit);

  /// Returns how many tokens no later call can remove.
  std::size_t settled_tokens() const;

 private:
  std::string_view bytes_of(TokenId token) const;
  std::string letters_of(std::span<const TokenId> tokens) const;
  int boundary_rank(std::size_t at) const;
  void end_sentence(std::size_t end);
  std::optional<std::size_t> tokens_before_loop(std::size_t period) const;

  const Tokenizer* tokenizer_;
  std::string prompt_;  ///< has only its letters
  std::vector<TokenId> answer_;
  /// Counts for each period the last tokens that equal those one period earlier.
  std::vector<std::size_t> repeated_;
  std::map<std::string, std::size_t> sentence_counts_;  ///< by their letters
  /// Gives for the end of each sentence the end of the last one up to there that was no repeat.
  std::map<std::size_t, std::size_t> new_text_ends_{{0, 0}};
};

}  // namespace hippocrypt::model
