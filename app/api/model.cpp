#include "hippocrypt/model.hpp"

#include <atomic>
#include <cmath>
#include <mutex>
#include <optional>
#include <utility>

#include "app/inference/conversation.hpp"
#include "app/inference/model_session.hpp"
#include "app/inference/text_generator.hpp"
#include "app/inference/text_scores.hpp"
#include "base/guarded_call.hpp"
#include "task/generation/task_prompt.hpp"

namespace hippocrypt {

struct Model::State {
  explicit State(const ModelOptions& options)
      : on_message{options.on_message}, on_notice{options.on_notice}, on_stop{options.stop, [this] {
                                                                                is_stopped = true;
                                                                              }} {}

  /// Passes a message on, from one thread at a time. An exception stops the session.
  void say(const Notice& notice) {
    const std::lock_guard lock{mutex};
    const auto pass_on = [this](const char* name, const auto& callback, const auto& message) {
      if (!callback || !said) return;
      said = guarded_call(name, [&] {
        callback(message);
        return Status{};
      });
    };
    pass_on("on_message", on_message, notice.line());
    pass_on("on_notice", on_notice, notice);
    if (!said) is_stopped = true;
  }

  /// Errors: unavailable (the callback threw).
  Status tell(const Notice& notice) {
    say(notice);
    const std::lock_guard lock{mutex};
    return said;
  }

  Status warn_if_closed_early(const Generation& generation) {
    return app::was_closed_early(generation) ? tell(app::closed_early_warning()) : Status{};
  }

  std::mutex mutex;  // guards the next three
  std::function<void(const std::string&)> on_message;
  OnNotice on_notice;
  Status said;
  std::atomic<bool> is_stopped{false};
  std::stop_callback<std::function<void()>> on_stop;
  std::unique_ptr<app::ModelSession> session;  // uses all of the above
  std::optional<app::TextGenerator> generator;
};

struct Chat::State {
  std::shared_ptr<Model::State> open_model;
  app::Conversation conversation;
};

double Score::perplexity() const { return std::exp(mean_nll); }

Chat::Chat(std::unique_ptr<State> state) : state_{std::move(state)} {}
Chat::Chat(Chat&&) noexcept = default;
Chat& Chat::operator=(Chat&&) noexcept = default;
Chat::~Chat() = default;

Result<Generation> Chat::send(std::string_view message, const GenerateOptions& options) {
  Model::State& open = *state_->open_model;
  HIPPOCRYPT_TRY(Generation answer, open.generator->answer(state_->conversation, message, options));
  const Status warned = open.warn_if_closed_early(answer);
  if (warned) return answer;
  state_->conversation.forget_last_turn();
  return warned.error();
}

Model::Model(std::shared_ptr<State> state) : state_{std::move(state)} {}
Model::Model(Model&&) noexcept = default;
Model& Model::operator=(Model&&) noexcept = default;
Model::~Model() = default;

Result<Model> Model::open(const ModelOptions& options) {
  auto state = std::make_shared<State>(options);
  ModelOptions guarded = options;
  guarded.on_notice = [listener = state.get()](const Notice& notice) { listener->say(notice); };
  auto session = app::ModelSession::open(guarded, state->is_stopped);
  {
    const std::lock_guard lock{state->mutex};
    if (!state->said) return state->said.error();
  }
  if (!session) return session.error();
  state->session = std::move(session).value();
  state->generator.emplace(*state->session);
  return Model{std::move(state)};
}

Result<Generation> Model::generate(std::string_view prompt, const GenerateOptions& options) {
  const auto asked = options.raw_prompt ? task::TaskPrompt{std::string{prompt}}
                                        : task::prompt_for_task(*state_->session, prompt);
  for (const auto& message : asked.messages) HIPPOCRYPT_TRY_VOID(state_->tell(message));
  HIPPOCRYPT_TRY(Generation generation, state_->generator->continue_prompt(asked.text, options));
  HIPPOCRYPT_TRY_VOID(state_->warn_if_closed_early(generation));
  return generation;
}

Result<Chat> Model::chat(const ChatOptions& options) {
  if (options.context == 0) return Error{Errc::invalid_config, "context must be at least 1"};
  app::Conversation::Options start{.system = options.system,
                                   .max_tokens = options.context,
                                   .cache_limit_bytes = app::cache_limit_bytes(options.cache_mib)};
  for (const auto& [role, content] : options.history) start.said.push_back({role, content});
  HIPPOCRYPT_TRY(auto conversation, app::Conversation::create(*state_->session, start));
  return Chat{std::make_unique<Chat::State>(Chat::State{state_, std::move(conversation)})};
}

Result<Score> Model::score(std::string_view text, const ScoreOptions& options) {
  const std::string only{text};
  return app::score_in_windows(*state_->session, {&only, 1}, options);
}

Result<Score> Model::score(std::span<const std::string> texts, const ScoreOptions& options) {
  return app::score_in_windows(*state_->session, texts, options);
}

Result<Score> Model::score_completion(std::string_view prompt, std::string_view completion) {
  return app::score_after_prompt(*state_->session, prompt, completion);
}

std::size_t Model::context_length() const { return state_->session->config()->max_context; }
std::uint64_t Model::bytes_sent() const { return state_->session->oracle().bytes_up(); }
std::uint64_t Model::bytes_received() const { return state_->session->oracle().bytes_down(); }

}  // namespace hippocrypt
