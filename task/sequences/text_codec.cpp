#include "task/sequences/text_codec.hpp"

#include "task/generation/example_texts.hpp"
#include "task/notes/windows.hpp"

namespace hippocrypt::task {

TokenIds TextCodec::beginning() const {
  const auto& prefix = tokenizer.parts().prefix;
  // Our own vocabularies say nothing of their <|bos|>, but the models were pretrained with it.
  const bool is_own = prefix.empty() && tokenizer.special("<|bos|>");
  if (!is_own) return prefix;
  if (!special.bos) return {};
  return {static_cast<model::TokenId>(*special.bos)};
}

Result<TokenIds> TextCodec::encode(std::string_view text) const {
  return memo != nullptr ? memo->encode(tokenizer, text) : tokenizer.encode(text);
}

Result<TokenIds> TextCodec::start_with(std::string_view text) const {
  TokenIds tokens = beginning();
  HIPPOCRYPT_TRY(const TokenIds ids, encode(text));
  tokens.insert(tokens.end(), ids.begin(), ids.end());
  return tokens;
}

Result<TokenIds> TextCodec::plain_examples() const {
  if (!task.has_examples()) return TokenIds{};
  if (!special.eos) {
    return Error{Errc::unsupported,
                 "the model has no end-of-text token to end each example with; leave the examples "
                 "out, or choose another model"};
  }
  TokenIds tokens = beginning();
  for (const std::string& text : example_texts(task)) {
    HIPPOCRYPT_TRY(const TokenIds ids, encode(text));
    tokens.insert(tokens.end(), ids.begin(), ids.end());
    tokens.push_back(static_cast<model::TokenId>(*special.eos));
  }
  return tokens;
}

Result<TokenIds> TextCodec::after_examples(std::string_view text) const {
  if (!task.has_examples()) return start_with(text);
  HIPPOCRYPT_TRY(TokenIds tokens, plain_examples());
  HIPPOCRYPT_TRY(const TokenIds ids, encode(text));
  tokens.insert(tokens.end(), ids.begin(), ids.end());
  return tokens;
}

Result<TokenIds> TextCodec::prompt(std::string_view window) const {
  return after_examples(prompt_of(task, notes::with_line_feeds(window)));
}

Result<std::vector<notes::TextPlace>> TextCodec::windows(std::string_view document,
                                                         std::size_t limit) const {
  return notes::cut_windows(document, limit, [this](std::string_view piece) -> Result<std::size_t> {
    HIPPOCRYPT_TRY(const TokenIds ids, tokenizer.encode(piece));
    return ids.size();
  });
}

}  // namespace hippocrypt::task
