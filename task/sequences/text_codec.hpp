#pragma once
// Turns texts and prompts into tokens, alike for training and inference.

#include <algorithm>
#include <optional>
#include "model/files/hf_model.hpp"
#include "model/tokenizer/chat.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/fact_place.hpp"
#include "task/sequences/token_memo.hpp"

namespace hippocrypt::task {

using TokenIds = std::vector<std::uint32_t>;

/// All errors are the tokenizer's.
struct TextCodec {
  const model::Tokenizer& tokenizer;
  model::SpecialTokenIds special;
  std::optional<model::ChatStyle> chat = {};  ///< of conversations; nothing: unknown
  bool deidentify = false;                    ///< what identifies patients is masked first
  TokenMemo* memo = nullptr;                  ///< null: every text is tokenised
  /// If it is declared, documents become windows with their answers, and a unit keeps them all.
  TaskConfig task = {};
  bool is_encoder = false;  ///< the task is answered by a head
  /// An activated adapter acts on so many last tokens of a prompt. It is 0 for a plain adapter.
  std::size_t invocation_tokens = 0;
  bool labels_sentences = false;  ///< Sequences get the sentences that a selector learns from.

  /// Returns TokenSequence::input_tokens for a prompt of this length.
  std::size_t input_tokens(std::size_t prompt) const {
    return invocation_tokens == 0 ? 0 : prompt - std::min(prompt, invocation_tokens);
  }

  /// The tokens before every text.
  TokenIds beginning() const;
  Result<TokenIds> encode(std::string_view text) const;
  /// Returns the beginning, followed by `text`.
  Result<TokenIds> start_with(std::string_view text) const;
  /// Returns the beginning and the task's examples as plain text, each with an end-of-text token.
  /// It is empty if the task has no examples.
  Result<TokenIds> plain_examples() const;
  /// Does what start_with() does, with those examples before the text.
  Result<TokenIds> after_examples(std::string_view text) const;
  /// Returns all tokens before the answer for one window of a document.
  Result<TokenIds> prompt(std::string_view window) const;
  /// Cuts a document into windows of at most `limit` tokens.
  Result<std::vector<notes::TextPlace>> windows(std::string_view document, std::size_t limit) const;
};

}  // namespace hippocrypt::task
