#include "inference/text/conversation.hpp"

#include <algorithm>
#include <utility>

#include "inference/text/token_text.hpp"
#include "model/files/json.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

Result<model::ChatStyle> style_of(const model::ModelBundle& bundle) {
  if (bundle.chat_template.empty()) {
    return Error{Errc::unsupported, bundle.name +
                                        ": the model has no chat template, so it was not made for "
                                        "conversations; use --prompt"};
  }
  if (auto style = model::detect_chat_style(bundle.chat_template)) {
    if (style->refusal.empty()) return *style;
    return Error{Errc::unsupported, bundle.name + ": " + style->refusal};
  }
  return Error{Errc::unsupported, bundle.name +
                                      ": its chat template is of an unknown family; use --prompt "
                                      "with the text that the model expects"};
}

}  // namespace

Result<std::vector<ChatOptions::Message>> read_messages(std::string_view json,
                                                        const std::string& source) {
  HIPPOCRYPT_TRY(const model::Json list, model::parse_json(json, source));
  std::vector<ChatOptions::Message> messages;
  for (const model::Json& each : list) {
    HIPPOCRYPT_TRY(const auto object, model::JsonObject::of(each, source + ": a message"));
    HIPPOCRYPT_TRY(std::string role, object.text("role"));
    HIPPOCRYPT_TRY(std::string content, object.text("content"));
    messages.push_back({std::move(role), std::move(content)});
  }
  if (!messages.empty() && messages.back().role == "user") return messages;
  return Error{Errc::malformed, source +
                                    ": the last message must be the user's, as in "
                                    "[{\"role\": \"user\", \"content\": \"Hello\"}]"};
}

Conversation::Conversation(ModelSession& session, task::TextCodec codec, model::KvCache cache,
                           std::uint64_t cache_limit_bytes)
    : session_{session},
      codec_{std::move(codec)},
      cache_{std::move(cache)},
      decoder_{session.task_decoder(session.task(), cache_.capacity_tokens())},
      cache_limit_bytes_{cache_limit_bytes} {}

Result<Conversation> Conversation::create(ModelSession& session, const Options& options) {
  task::TextCodec codec = session.codec(session.task());
  if (!codec.task.writes_answers()) {
    HIPPOCRYPT_TRY(codec.chat, style_of(session.bundle()));
  }
  const std::size_t room = std::min(options.max_tokens, session.config()->max_context);
  HIPPOCRYPT_TRY(model::KvCache cache,
                 model::KvCache::create(session.config(), room, options.cache_limit_bytes));
  Conversation conversation{session, std::move(codec), std::move(cache), options.cache_limit_bytes};
  auto& messages = conversation.messages_;
  if (!options.system.empty()) messages.push_back({"system", options.system});
  messages.insert(messages.end(), options.said.begin(), options.said.end());
  return conversation;
}

Result<task::TokenIds> Conversation::prompt_of(const std::vector<model::ChatMessage>& messages,
                                               std::optional<bool> thinking) const {
  if (codec_.task.writes_answers() || !codec_.chat)
    return task::whole_prompt(codec_, messages, thinking);
  HIPPOCRYPT_TRY(const model::RenderedChat text,
                 render_chat(*codec_.chat, messages, true, thinking));
  return encode_chat(codec_.tokenizer, text);
}

Result<model::GenerationReport> Conversation::answer(const std::string& message,
                                                     model::GenerationOptions options,
                                                     const model::TokenSink& sink,
                                                     std::optional<bool> thinking) {
  HIPPOCRYPT_CHECK(options.copies == 1);
  const model::Tokenizer& tokenizer = session_.bundle().tokenizer;
  std::vector<model::ChatMessage> messages = messages_;
  messages.push_back({"user", message});
  HIPPOCRYPT_TRY(const auto prompt, prompt_of(messages, thinking));
  if (prompt.size() >= cache_.capacity_tokens()) {
    return Error{Errc::limit_exceeded,
                 "the conversation has grown to " + std::to_string(prompt.size()) +
                     " tokens; there is room for " + std::to_string(cache_.capacity_tokens())};
  }
  const auto common = std::ranges::mismatch(prompt, cached_).in1 - prompt.begin();
  // The last token is computed again, as its logits are not kept.
  const std::size_t known = std::min(static_cast<std::size_t>(common), prompt.size() - 1);
  cache_.truncate(known);
  cached_.resize(known);
  HIPPOCRYPT_TRY(model::GenerationReport report,
                 generate(decoder_, session_.config(), cache_, std::span{prompt}.subspan(known),
                          options, cache_limit_bytes_, sink));
  const auto& answer = report.sequences.front().tokens;
  messages_ = std::move(messages);
  messages_.push_back({"assistant", text_of(tokenizer, answer)});
  prompt_tokens_ = prompt.size();
  cached_ = prompt;
  cached_.insert(cached_.end(), answer.begin(), answer.end());
  cached_.resize(cache_.tokens());
  return report;
}

void Conversation::forget_last_turn() {
  HIPPOCRYPT_CHECK(messages_.size() >= 2);
  messages_.resize(messages_.size() - 2);
}

}  // namespace hippocrypt::app
