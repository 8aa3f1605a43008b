#include "inference/serve/chat_completions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

#include "common/without_exceptions.hpp"
#include "inference/text/text_generator.hpp"
#include "notes/origin_marks.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

using ChatJson = nlohmann::ordered_json;

/// Ends a text that comes in pieces before the first of some stop texts.
class StopFilter {
 public:
  explicit StopFilter(std::span<const std::string> stops) : stops_{stops} {}

  /// Returns what can no longer be the beginning of a stop text.
  std::string push(std::string_view piece) {
    held_ += piece;
    std::size_t end = std::string::npos;
    for (const std::string& stop : stops_) end = std::min(end, held_.find(stop));
    has_stopped_ = end != std::string::npos;
    if (has_stopped_) return finish().substr(0, end);
    std::string_view rest = held_;
    const auto may_follow = [&rest](const std::string& stop) { return stop.starts_with(rest); };
    while (!rest.empty() && std::ranges::none_of(stops_, may_follow)) rest.remove_prefix(1);
    std::string passed = held_.substr(0, held_.size() - rest.size());
    held_.erase(0, passed.size());
    return passed;
  }
  std::string finish() { return std::exchange(held_, {}); }
  bool has_stopped() const { return has_stopped_; }

 private:
  std::span<const std::string> stops_;
  std::string held_;
  bool has_stopped_ = false;
};

/// Returns the name of the run, or else of the folder or file, without its path.
std::string served_model_name(const ModelOptions& source) {
  const std::filesystem::path given = source.adapter.empty() ? source.model : source.adapter;
  auto path = (std::filesystem::current_path() / given / "").lexically_normal().parent_path();
  if (path.filename() == "adapter") path = path.parent_path();
  return path.filename().string();
}

std::uint64_t cache_bytes_of(const model::ModelConfig& shape, std::size_t prompt_tokens,
                             const GenerateOptions& options) {
  const std::size_t answer = std::min(options.max_tokens, shape->max_context - prompt_tokens);
  return (prompt_tokens + answer) * model::KvCache::bytes_per_token(shape);
}

ChatJson one_choice(const char* key, const ChatJson& message, const ChatJson& finish_reason) {
  const ChatJson choice{
      {"index", 0}, {key, message}, {"logprobs", nullptr}, {"finish_reason", finish_reason}};
  return ChatJson::array({choice});
}

}  // namespace

struct ChatCompletions::Completion {
  const char* finish_reason;
  std::size_t prompt_tokens, tokens;

  ChatJson usage() const {
    return {{"prompt_tokens", prompt_tokens},
            {"completion_tokens", tokens},
            {"total_tokens", prompt_tokens + tokens}};
  }
};

ChatJson chat_error(int status, const std::string& sentence) {
  const char* type = status >= 500 || status == 429 ? "server_error" : "invalid_request_error";
  return {
      {"error", {{"message", sentence}, {"type", type}, {"param", nullptr}, {"code", nullptr}}}};
}

ChatCompletions::ChatCompletions(const Pipeline& pipeline, std::string version, ModelTurns& turns)
    : session_{std::dynamic_pointer_cast<ModelSession>(pipeline.models().first)},
      codec_{session_->codec(pipeline.task())},
      name_{served_model_name(session_->source())},
      version_{std::move(version)},
      mark_{pipeline.models().row_mark()},
      turns_{turns},
      started_{std::time(nullptr)} {}

ChatJson ChatCompletions::description() const {
  return {{"id", name_}, {"object", "model"}, {"created", started_}, {"owned_by", "hippocrypt"}};
}

Result<task::TokenIds> ChatCompletions::prompt_of(const ChatRequest& request) const {
  // A model of the Hub may be named with its owner.
  if (!request.model.empty() && request.model != name_ && !request.model.ends_with('/' + name_))
    return Error{Errc::not_found,
                 fmt::format("this service has only the model '{}'; name that one", name_)};
  HIPPOCRYPT_TRY(task::TokenIds prompt, task::whole_prompt(codec_, request.messages));
  const std::size_t context = session_->config()->max_context;
  if (!prompt.empty() && prompt.size() < context) return prompt;
  return Error{Errc::out_of_range,
               fmt::format("the prompt has {} tokens, but the model's context length is {}; "
                           "shorten the messages, or use /v1/generate, which shortens an input",
                           prompt.size(), context)};
}

ChatJson ChatCompletions::new_reply(const char* object) {
  ChatJson reply{{"id", fmt::format("chatcmpl-{:x}-{}", started_, ++replies_)},
                 {"object", object},
                 {"created", std::time(nullptr)},
                 {"model", name_},
                 {"system_fingerprint", version_}};
  if (!mark_.empty()) reply[notes::origin_field] = mark_;
  return reply;
}

Result<ChatCompletions::Completion> ChatCompletions::write(const ChatRequest& request,
                                                           const task::TokenIds& prompt,
                                                           net::HttpExchange& exchange,
                                                           const SendText& send) {
  const auto has_left = [&exchange] { return exchange.has_client_left(); };
  const auto left = [] { return Error{Errc::cancelled, "the client has left"}; };
  ModelTurns::Turn turn{turns_};
  if (!turn.wait(has_left)) return left();
  // Chats whose passes are joined share one limit for their keys and values.
  const std::uint64_t bytes = cache_bytes_of(session_->config(), prompt.size(), request.options);
  const std::uint64_t limit = cache_limit_bytes(request.options.cache_mib);
  const auto may_begin = [&] {
    return not_begun_.front() == &request && (cache_bytes_ == 0 || cache_bytes_ + bytes <= limit);
  };
  not_begun_.push_back(&request);
  while (!may_begin() && !has_left()) turns_.yield();
  std::erase(not_begun_, &request);
  if (has_left()) return left();
  StopFilter filter{request.stop};
  GenerateOptions options = request.options;
  options.on_text = [&](std::string_view piece) {
    send(filter.push(piece));
    return !filter.has_stopped();
  };
  TextGenerator generator{*session_, has_left};
  cache_bytes_ += bytes;
  const auto written = without_exceptions([&] { return generator.answer_prompt(prompt, options); });
  cache_bytes_ -= bytes;
  if (!written) return written.error();
  if (has_left()) return left();
  send(filter.finish());
  const Generation::Sequence& answer = written->sequences.front();
  const bool is_complete =
      filter.has_stopped() || answer.finish == to_string(model::FinishReason::stop);
  return Completion{is_complete ? "stop" : "length", prompt.size(), answer.tokens.size()};
}

Status ChatCompletions::stream(const ChatRequest& request, const task::TokenIds& prompt,
                               net::HttpExchange& exchange) {
  ChatJson chunk = new_reply("chat.completion.chunk");
  const auto send_event = [&exchange](const ChatJson& event) {
    exchange.send("data: " + event.dump(-1, ' ', false, ChatJson::error_handler_t::replace) +
                  "\n\n");
  };
  const auto send_delta = [&](const ChatJson& delta, const ChatJson& finish_reason) {
    chunk["choices"] = one_choice("delta", delta, finish_reason);
    send_event(chunk);
  };
  // The last header keeps nginx from collecting the stream.
  exchange.begin({200,
                  "text/event-stream; charset=utf-8",
                  "",
                  {{"Cache-Control", "no-store"},
                   {"X-Content-Type-Options", "nosniff"},
                   {"X-Accel-Buffering", "no"}}});
  send_delta({{"role", "assistant"}, {"content", ""}}, nullptr);
  const auto done = write(request, prompt, exchange, [&](const std::string& text) {
    if (!text.empty()) send_delta({{"content", text}}, nullptr);
  });
  if (!done) {
    send_event(chat_error(500, model_failure));
    return done.error();
  }
  send_delta(ChatJson::object(), done->finish_reason);
  if (request.streams_usage) {
    chunk["choices"] = ChatJson::array();
    chunk["usage"] = done->usage();
    send_event(chunk);
  }
  exchange.send("data: [DONE]\n\n");
  return {};
}

Result<ChatJson> ChatCompletions::complete(const ChatRequest& request, const task::TokenIds& prompt,
                                           net::HttpExchange& exchange) {
  if (request.streams) {
    HIPPOCRYPT_TRY_VOID(stream(request, prompt, exchange));
    return ChatJson::object();
  }
  std::string content;
  HIPPOCRYPT_TRY(
      const Completion done,
      write(request, prompt, exchange, [&content](const std::string& text) { content += text; }));
  ChatJson reply = new_reply("chat.completion");
  reply["choices"] =
      one_choice("message", {{"role", "assistant"}, {"content", content}}, done.finish_reason);
  reply["usage"] = done.usage();
  return reply;
}

}  // namespace hippocrypt::app
