#include "app/drafting/invention/chat_backend.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <future>
#include <nlohmann/json.hpp>
#include <ranges>

#include "app/hub/http_get.hpp"
#include "app/inference/session/model_session.hpp"
#include "app/inference/text/typed_prompt.hpp"
#include "federation/adapter/adapter_statement.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

constexpr double invention_temperature = 1, invention_top_p = 0.95;

Error has_learned_from_patients(const std::string& model) {
  return {Errc::invalid_config,
          model +
              " may have learned from patients, so its texts are not public; give --inventor a "
              "public model"};
}

class LocalChatModel final : public ChatBackend {
 public:
  Status open(const std::string& model) {
    if (federation::has_statement(model)) {
      HIPPOCRYPT_TRY(const auto history, federation::read_model_statement(model));
      if (!history.runs.empty() || history.has_unknown_origin)
        return has_learned_from_patients(model);
    }
    HIPPOCRYPT_TRY(session_, ModelSession::open({.model = model}, stop_));
    writer_ = std::make_unique<task::TextWriter>(*session_, session_->task());
    return expect_chat_format(*writer_);
  }

  Result<std::vector<std::string>> replies(const ChatBatch& batch) override {
    task::WritingOptions options;
    options.max_tokens = batch.max_tokens;
    options.thinking = false;
    options.seeds_by_prompt = options.shares_beginning = true;
    if (batch.samples) {
      options.temperature = invention_temperature;
      options.top_p = invention_top_p;
    }
    std::vector<task::Prompt> prompts;
    for (const task::Messages& chat : batch.chats) {
      HIPPOCRYPT_TRY(prompts.emplace_back(), prompt_of_messages(*writer_, chat, options));
    }
    std::vector<std::string> texts;
    if (prompts.empty()) return texts;
    HIPPOCRYPT_TRY(const auto written, writer_->write(prompts, options));
    for (const task::WrittenText& one : written)
      texts.push_back(one.is_cut() ? "" : one.generation.text());
    return texts;
  }

 private:
  std::atomic<bool> stop_{false};  // Replies are cached, so a signal may end the process.
  std::unique_ptr<ModelSession> session_;
  std::unique_ptr<task::TextWriter> writer_;
};

class RemoteChatModel final : public ChatBackend {
 public:
  explicit RemoteChatModel(ChatModelName name) : name_{std::move(name)} {
    constexpr std::string_view route = "/chat/completions";
    while (name_.url.ends_with('/')) name_.url.pop_back();
    if (!name_.url.ends_with(route)) name_.url += route;
    if (const char* key = std::getenv("HIPPOCRYPT_INVENTOR_KEY")) key_ = key;
  }

  Result<std::vector<std::string>> replies(const ChatBatch& batch) override {
    constexpr std::size_t requests_at_once = 4;
    std::vector<std::string> texts;
    for (const auto chats : batch.chats | std::views::chunk(requests_at_once)) {
      std::vector<std::future<Result<std::string>>> open;
      for (const task::Messages& chat : chats)
        open.push_back(std::async(std::launch::async, [&] { return reply_to(chat, batch); }));
      for (auto& reply : open) {
        HIPPOCRYPT_TRY(texts.emplace_back(), reply.get());
      }
    }
    return texts;
  }

 private:
  std::string request_for(const task::Messages& chat, const ChatBatch& batch) const {
    nlohmann::json request{{"model", name_.model},
                           {"max_tokens", batch.max_tokens},
                           {"temperature", batch.samples ? invention_temperature : 0},
                           {"top_p", invention_top_p}};
    for (const model::ChatMessage& message : chat)
      request["messages"].push_back({{"role", message.role}, {"content", message.content}});
    return request.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  }

  Result<std::string> post(std::string json) const {
    constexpr std::size_t most_reply_bytes = std::size_t{256} << 10;
    constexpr long slowest_reply_seconds = 600;
    std::string body;
    const HttpSink keep = [&](const HttpReply&, std::string_view piece) -> Status {
      if (body.size() + piece.size() > most_reply_bytes) return no_completion();
      body += piece;
      return {};
    };
    const HttpRequest request{name_.url, key_, 0, slowest_reply_seconds, std::move(json)};
    HIPPOCRYPT_TRY(const HttpReply reply, http_get(request, keep, stop_));
    if (reply.is_success()) return body;
    return Error{Errc::unavailable,
                 fmt::format("{} answered with the status {}; check --inventor-url, --inventor and "
                             "HIPPOCRYPT_INVENTOR_KEY, and repeat the command, which continues",
                             origin_of_url(name_.url), reply.status)};
  }

  Result<std::string> reply_to(const task::Messages& chat, const ChatBatch& batch) const {
    HIPPOCRYPT_TRY(const std::string body, post(request_for(chat, batch)));
    notes::OriginMarks marks;
    notes::find_origin_marks(body, marks);
    if (!marks.empty()) return has_learned_from_patients(name_.model);
    try {
      const nlohmann::json reply = nlohmann::json::parse(body);
      const nlohmann::json& choice = reply.at("choices").at(0);
      const nlohmann::json& text = choice.at("message").at("content");
      const bool is_cut = choice.contains("finish_reason") && choice["finish_reason"] == "length";
      return is_cut || text.is_null() ? std::string{} : text.get<std::string>();
    } catch (const nlohmann::json::exception&) {
      return no_completion();
    }
  }

  Error no_completion() const {
    return {Errc::malformed,
            origin_of_url(name_.url) +
                " did not answer with a chat completion; give --inventor-url the address of an "
                "OpenAI-compatible service, which usually ends in /v1"};
  }

  ChatModelName name_;
  std::string key_;
  std::atomic<bool> stop_{false};
};

}  // namespace

Result<std::unique_ptr<ChatBackend>> ChatBackend::open(const ChatModelName& name) {
  if (name.url.empty()) {
    auto local = std::make_unique<LocalChatModel>();
    HIPPOCRYPT_TRY_VOID(local->open(name.model));
    return std::unique_ptr<ChatBackend>{std::move(local)};
  }
  if (!name.url.starts_with("http://") && !name.url.starts_with("https://")) {
    return Error{Errc::invalid_config,
                 "--inventor-url is no address; begin it with https:// or http://"};
  }
  return std::unique_ptr<ChatBackend>{std::make_unique<RemoteChatModel>(name)};
}

}  // namespace hippocrypt::app
