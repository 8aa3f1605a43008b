#include "task/generation/invocation.hpp"

#include <fmt/ranges.h>

#include <algorithm>

#include "task/config/task_type.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::task {
namespace {

/// Returns the last tokens that all prompts share. A tokenizer may join the end of a note with what
/// follows it, so notes with every kind of last character are tried.
Result<TokenIds> common_prompt_ending(const TextCodec& codec) {
  if (codec.is_encoder || !type_of(codec.task).has_answers) {
    return Error{Errc::invalid_config,
                 "an activated adapter needs a decoder and a task with answers: generation, "
                 "extraction or classification; train a plain adapter instead"};
  }
  std::vector<std::string> endings{"\n", "\n\n", "\t", "\u00E9", "\u4E2D", "\u2026"};
  for (char c = ' '; c <= '~'; ++c) endings.emplace_back(1, c);
  HIPPOCRYPT_TRY(TokenIds common, single_text_prompt(codec, "1"));
  for (const std::string& ending : endings) {
    HIPPOCRYPT_TRY(const TokenIds other, single_text_prompt(codec, "note" + ending));
    const auto first = std::mismatch(common.rbegin(), common.rend(), other.rbegin(), other.rend());
    common.erase(common.begin(), first.first.base());
  }
  if (!common.empty()) return common;
  return Error{Errc::invalid_config,
               "an activated adapter needs a prompt that ends with fixed words; give task.template "
               "some after {text}, such as \"{text}\\nAnswer:\""};
}

}  // namespace

Result<TokenIds> find_invocation(const TextCodec& codec) {
  HIPPOCRYPT_TRY(TokenIds tokens, common_prompt_ending(codec));
  // A chat's answer opens with a control token. Before that, the user's turn only ends.
  const auto control = std::find_if(tokens.rbegin(), tokens.rend(),
                                    [&](auto token) { return codec.tokenizer.is_special(token); });
  if (control != tokens.rend()) {
    tokens.erase(tokens.begin(), std::prev(control.base()));
  } else if (tokens.size() > 2) {
    tokens.erase(tokens.begin());  // It is the likeliest to join a rare ending of a note.
  }
  const auto kept = static_cast<std::ptrdiff_t>(std::min(tokens.size(), most_invocation_tokens));
  return TokenIds{tokens.end() - kept, tokens.end()};
}

Status check_invocation(const TextCodec& codec, const TokenIds& tokens) {
  HIPPOCRYPT_TRY(const TokenIds ending, common_prompt_ending(codec));
  if (tokens.size() <= ending.size() && std::equal(tokens.rbegin(), tokens.rend(), ending.rbegin()))
    return {};
  HIPPOCRYPT_TRY(const TokenIds right, find_invocation(codec));
  return Error{
      Errc::invalid_config,
      fmt::format("adapter.invocation_tokens is {}, but the prompts of this model and task "
                  "do not end with those tokens; set it to {}",
                  tokens, right)};
}

}  // namespace hippocrypt::task
