#include "task/sequences/chat_sequence.hpp"

#include <algorithm>
#include <span>

namespace hippocrypt::task {
namespace {

using Ids = std::vector<model::TokenId>;

/// Returns how many of the conversation's tokens, `all`, lie within its first `bytes`.
Result<std::size_t> tokens_within(const model::Tokenizer& tokenizer,
                                  const model::RenderedChat& chat, const Ids& all,
                                  std::size_t bytes) {
  model::RenderedChat start{chat.text.substr(0, bytes), {}};
  start.source = chat.source;
  for (const auto& content : chat.contents) {
    if (content.end <= bytes) start.contents.push_back(content);
  }
  HIPPOCRYPT_TRY(const Ids ids, model::encode_chat(tokenizer, start));
  return static_cast<std::size_t>(
      std::mismatch(ids.begin(), ids.end(), all.begin(), all.end()).first - ids.begin());
}

}  // namespace

Result<TokenSequence> chat_sequence(const model::Tokenizer& tokenizer,
                                    const model::ChatStyle& style,
                                    const std::vector<notes::Turn>& turns, bool learns_all,
                                    std::size_t max_tokens) {
  std::vector<model::ChatMessage> messages;
  for (const auto& turn : turns) {
    messages.push_back({std::string{notes::to_string(turn.role)}, turn.text});
  }
  HIPPOCRYPT_TRY(const auto chat, model::render_chat(style, messages, false));
  HIPPOCRYPT_TRY(const Ids all, model::encode_chat(tokenizer, chat));
  TokenSequence sequence;
  sequence.tokens.assign(all.begin(), all.end());
  sequence.learned.assign(all.size(), learns_all);
  for (std::size_t answers = 0; const notes::Turn& turn : turns) {
    if (turn.role != notes::Role::assistant) continue;
    const model::ByteRange answer = chat.answers.at(answers++);
    // An assistant that opens the conversation answers nothing.
    const bool is_learned = turn.is_learned && (learns_all || &turn != &turns.front());
    if (is_learned == learns_all) continue;
    HIPPOCRYPT_TRY(const std::size_t begin, tokens_within(tokenizer, chat, all, answer.begin));
    if (begin >= max_tokens) break;
    HIPPOCRYPT_TRY(const std::size_t end, tokens_within(tokenizer, chat, all, answer.end));
    for (std::size_t t = begin; t < end; ++t) sequence.learned[t] = is_learned;
  }
  if (!sequence.learned.empty()) sequence.learned.front() = false;
  return sequence;
}

}  // namespace hippocrypt::task
