#include "app/inference/text/conversation.hpp"

#include <algorithm>
#include <utility>

#include "app/inference/text/typed_prompt.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {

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

Result<Conversation> Conversation::create(task::TextWriter& writer, const ChatOptions& options) {
  HIPPOCRYPT_TRY_VOID(expect_chat_format(writer));
  const model::ModelConfig& config = writer.task_model().config();
  HIPPOCRYPT_TRY(model::KvCache cache,
                 model::KvCache::create(config, std::min(options.context, config->max_context),
                                        task::cache_limit_bytes(options.cache_mib)));
  Conversation conversation{writer, std::move(cache)};
  if (!options.system.empty()) conversation.messages_.push_back({"system", options.system});
  for (const auto& [role, content] : options.history)
    conversation.messages_.push_back({role, content});
  return conversation;
}

Result<Generation> Conversation::answer(std::string_view message, const GenerateOptions& options) {
  if (options.sequences > 1)
    return Error{Errc::invalid_config, "a chat has one answer at a time; set sequences to 1"};
  task::Messages messages = messages_;
  messages.push_back({"user", std::string{message}});
  HIPPOCRYPT_TRY(const task::Prompt prompt, prompt_of_messages(writer_, messages, options));
  const task::TokenIds& tokens = prompt.tokens;
  if (tokens.size() >= cache_.capacity_tokens()) {
    return Error{Errc::limit_exceeded,
                 "the conversation has grown to " + std::to_string(tokens.size()) +
                     " tokens; there is room for " + std::to_string(cache_.capacity_tokens())};
  }
  const auto common = std::ranges::mismatch(tokens, cached_).in1 - tokens.begin();
  // The last token is computed again, as its logits are not kept.
  const std::size_t known = std::min(static_cast<std::size_t>(common), tokens.size() - 1);
  cache_.truncate(known);
  cached_.resize(known);
  task::WritingOptions writing{options};
  writing.history = &cache_;
  HIPPOCRYPT_TRY(auto written, writer_.write({&prompt, 1}, writing));
  const Generation::Sequence& answer = written.front().generation.sequences.front();
  messages_ = std::move(messages);
  messages_.push_back({"assistant", answer.text});
  cached_ = tokens;
  cached_.insert(cached_.end(), answer.tokens.begin(), answer.tokens.end());
  cached_.resize(cache_.tokens());
  return std::move(written.front().generation);
}

void Conversation::forget_last_turn() {
  HIPPOCRYPT_CHECK(messages_.size() >= 2);
  messages_.resize(messages_.size() - 2);
}

}  // namespace hippocrypt::app
