#include "app/inference/serve/token_logprobs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/characters.hpp"
#include "base/utf8.hpp"

namespace hippocrypt::app {
namespace {

using LogprobJson = nlohmann::ordered_json;

std::string bytes_of_token(const model::Tokenizer& tokenizer, std::uint32_t token) {
  return tokenizer.decode({&token, 1}, {.keep_special = true, .continues = true}).value();
}

/// A token that is only a part of a character is named by its bytes.
std::string name_of_token(const model::Tokenizer& tokenizer, std::uint32_t token) {
  std::string bytes = bytes_of_token(tokenizer, token);
  if (valid_utf8_prefix(bytes) == bytes.size()) return bytes;
  std::string name = "bytes:";
  for (const char byte : bytes) name += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
  return name;
}

LogprobJson chat_token(const model::Tokenizer& tokenizer, const model::TokenLogprob& one) {
  const std::string bytes = bytes_of_token(tokenizer, one.token);
  return {{"token", name_of_token(tokenizer, one.token)},
          {"logprob", one.logprob},
          {"bytes", std::vector<std::uint8_t>(bytes.begin(), bytes.end())}};
}

}  // namespace

TokenScores scores_before_stop(const model::Tokenizer& tokenizer, TokenScores scores,
                               std::span<const std::string> stop_texts) {
  std::string text;
  std::vector<std::size_t> begins;
  for (const model::TokenScore& score : scores) {
    begins.push_back(text.size());
    text += tokenizer.decode({&score.chosen.token, 1}, {.continues = true}).value();
  }
  // Writing has ended at the last token, so an earlier match was no stop text.
  std::size_t end = text.npos;
  for (const std::string& stop : stop_texts) {
    const std::size_t last = begins.empty() ? 0 : begins.back();
    end = std::min(end, text.find(stop, last - std::min(last, stop.size() - 1)));
  }
  return scores.first(
      static_cast<std::size_t>(std::ranges::lower_bound(begins, end) - begins.begin()));
}

LogprobJson chat_logprobs(const model::Tokenizer& tokenizer, TokenScores scores) {
  auto content = LogprobJson::array();
  for (const model::TokenScore& score : scores) {
    // The token that ends the turn is no part of the message.
    if (tokenizer.decode({&score.chosen.token, 1}, {.continues = true}).value().empty()) continue;
    auto likeliest = LogprobJson::array();
    for (const auto& other : score.likeliest) likeliest.push_back(chat_token(tokenizer, other));
    content.push_back(chat_token(tokenizer, score.chosen));
    content.back()["top_logprobs"] = std::move(likeliest);
  }
  return {{"content", std::move(content)}, {"refusal", nullptr}};
}

LogprobJson completion_logprobs(const model::Tokenizer& tokenizer, const EchoedPrompt& echoed,
                                TokenScores written) {
  LogprobJson all;
  for (const char* key : {"tokens", "token_logprobs", "top_logprobs", "text_offset"})
    all[key] = LogprobJson::array();
  std::size_t offset = 0;
  std::string_view unread = echoed.text;
  const auto add = [&](std::uint32_t token, LogprobJson logprob, LogprobJson likeliest) {
    all["tokens"].push_back(name_of_token(tokenizer, token));
    all["token_logprobs"].push_back(std::move(logprob));
    all["top_logprobs"].push_back(std::move(likeliest));
    all["text_offset"].push_back(offset);
    // The text has a control token only where the client has written one.
    const bool is_spelled = unread.starts_with(bytes_of_token(tokenizer, token));
    const bool continues = is_spelled || echoed.tokens.empty() || offset > 0;
    const std::string text = tokenizer.decode({&token, 1}, {is_spelled, continues}).value();
    unread.remove_prefix(std::min(unread.size(), text.size()));
    offset += count_characters(text);
  };
  if (!echoed.tokens.empty()) add(echoed.tokens.front(), nullptr, nullptr);
  for (const TokenScores scores : {echoed.scores, written}) {
    for (const model::TokenScore& score : scores) {
      auto likeliest = LogprobJson::object();
      for (const auto& one : score.likeliest)
        likeliest.emplace(name_of_token(tokenizer, one.token), one.logprob);
      likeliest.emplace(name_of_token(tokenizer, score.chosen.token), score.chosen.logprob);
      add(score.chosen.token, score.chosen.logprob, std::move(likeliest));
    }
  }
  return all;
}

}  // namespace hippocrypt::app
