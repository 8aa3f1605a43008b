#include "app/inference/serve/chat_completions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <random>

#include "app/inference/serve/chat_parameters.hpp"
#include "app/inference/serve/token_logprobs.hpp"
#include "app/inference/text/typed_prompt.hpp"
#include "base/guarded_computation.hpp"
#include "federation/common/run_name.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

using ChatJson = nlohmann::ordered_json;

/// Bounds the memory of a reply, in which each takes about 100 bytes.
constexpr std::size_t most_served_logprobs = 500'000;

/// Returns the name of the run, or else of the folder or file, without its path.
std::string served_model_name(const ModelOptions& source) {
  const std::filesystem::path given = source.adapter.empty() ? source.model : source.adapter;
  auto path = (std::filesystem::current_path() / given / "").lexically_normal().parent_path();
  if (path.filename() == "adapter") path = path.parent_path();
  return path.filename().string();
}

/// Returns a choice that has not ended, with this text or piece of it.
ChatJson choice_with(const ChatRequest& request, std::size_t index, std::string_view text) {
  ChatJson choice{{"index", index}};
  if (!request.is_chat()) {
    choice["text"] = text;
  } else if (!request.streams) {
    choice["message"] = {{"role", "assistant"}, {"content", text}, {"refusal", nullptr}};
  } else {
    choice["delta"] = text.empty() ? ChatJson::object() : ChatJson{{"content", text}};
  }
  choice.update({{"logprobs", nullptr}, {"finish_reason", nullptr}});
  return choice;
}

ChatJson usage_of(std::span<const task::WrittenText> written) {
  std::size_t read = 0, generated = 0;
  for (const task::WrittenText& one : written) {
    read += one.generation.prompt_tokens;
    generated += one.generation.sequences.front().tokens.size();
  }
  return {{"prompt_tokens", read},
          {"completion_tokens", generated},
          {"total_tokens", read + generated}};
}

/// The client writes the whole prompt, so a text may have control tokens, and begin with BOS.
Result<task::TokenIds> tokens_of_raw_text(const task::TextCodec& codec, const std::string& text) {
  HIPPOCRYPT_TRY(task::TokenIds tokens, codec.tokenizer.encode(text, {.parse_special = true}));
  const task::TokenIds beginning = codec.beginning();
  if (std::ranges::mismatch(beginning, tokens).in1 != beginning.end())
    tokens.insert(tokens.begin(), beginning.begin(), beginning.end());
  return tokens;
}

Result<task::TokenIds> tokens_of_raw_prompt(
    const task::TextWriter& writer, const std::variant<std::string, task::TokenIds>& given) {
  const auto* text = std::get_if<std::string>(&given);
  HIPPOCRYPT_TRY(task::TokenIds tokens, text != nullptr ? tokens_of_raw_text(writer.codec(), *text)
                                                        : std::get<task::TokenIds>(given));
  const std::size_t known =
      std::min(writer.codec().tokenizer.vocab_size(), writer.task_model().config()->vocab);
  if (tokens.empty() || std::ranges::max(tokens) < known) return tokens;
  return Error{Errc::out_of_range,
               "a prompt has a token that the model lacks; use the model's own tokenizer"};
}

Status check_logprob_count(std::span<const task::Prompt> prompts,
                           const task::WritingOptions& options, std::size_t context) {
  if (!options.logprobs) return {};
  std::size_t tokens = 0;
  for (const task::Prompt& prompt : prompts)
    tokens +=
        std::min(options.max_tokens, context) + (options.scores_prompt ? prompt.tokens.size() : 0);
  if (tokens * (*options.logprobs + 1) <= most_served_logprobs) return {};
  return Error{Errc::out_of_range,
               fmt::format("a reply may have {} log-probabilities; ask for fewer prompts or tokens",
                           most_served_logprobs)};
}

}  // namespace

ChatJson chat_error(int status, const std::string& sentence) {
  const char* type = status >= 500 || status == 429 ? "server_error" : "invalid_request_error";
  return {
      {"error", {{"message", sentence}, {"type", type}, {"param", nullptr}, {"code", nullptr}}}};
}

ChatCompletions::ChatCompletions(const Pipeline& pipeline, const ModelOptions& given,
                                 std::string version)
    : writer_{*pipeline.writer()},
      version_{std::move(version)},
      mark_{pipeline.models().row_mark()},
      started_{std::time(nullptr)} {
  names_ = {served_model_name(pipeline.models().first->source())};
  for (const std::string& typed : {given.run, given.adapter}) {
    if (!typed.empty()) names_.push_back(typed);
  }
}

ChatJson ChatCompletions::description() const {
  return {{"id", names_.front()},
          {"object", "model"},
          {"created", started_},
          {"owned_by", "hippocrypt"}};
}

Status ChatCompletions::check_name(const std::string& name) const {
  if (name.empty() || federation::is_run_of(names_.front(), name)) return {};
  for (const std::string& own : names_) {
    // A model of the Hub may be named with its owner.
    if (name == own || name.ends_with('/' + own)) return {};
  }
  return Error{Errc::not_found,
               fmt::format("this service has only the model '{}'; name that one", names_.front())};
}

Result<std::vector<task::Prompt>> ChatCompletions::prepare(ChatRequest& request) const {
  HIPPOCRYPT_TRY_VOID(check_name(request.model));
  const auto filter = writer_.filter_of(request.options);
  if (!filter) {  // The cause would quote the schema, which no log may hold.
    return wrong_parameter("response_format",
                           "has a schema that is invalid, too large or not supported; `hippocrypt "
                           "generate --schema FILE` names the cause");
  }
  request.options.filter = *filter;
  std::vector<task::Prompt> prompts;
  if (request.is_chat()) {
    HIPPOCRYPT_TRY(prompts.emplace_back(),
                   prompt_of_messages(writer_, request.messages, request.options));
  }
  for (const auto& given : request.prompts) {
    HIPPOCRYPT_TRY(prompts.emplace_back().tokens, tokens_of_raw_prompt(writer_, given));
  }
  if (const Status fits = writer_.check(prompts, request.options); !fits)
    return Error{Errc::out_of_range, fits.error().detail};
  HIPPOCRYPT_TRY_VOID(
      check_logprob_count(prompts, request.options, writer_.task_model().config()->max_context));
  return prompts;
}

/// The ID is random, because a count would show how much the other clients ask.
ChatJson ChatCompletions::new_reply(const ChatRequest& request) {
  const char* object = request.streams ? "chat.completion.chunk" : "chat.completion";
  std::random_device random;
  ChatJson reply{{"id", fmt::format("{}-{:08x}{:08x}", request.is_chat() ? "chatcmpl" : "cmpl",
                                    random(), random())},
                 {"object", request.is_chat() ? object : "text_completion"},
                 {"created", std::time(nullptr)},
                 {"model", names_.front()},
                 {"system_fingerprint", version_}};
  if (!mark_.empty()) reply[notes::origin_field] = mark_;
  return reply;
}

/// Returns the fields that a choice gets when it has ended.
ChatJson ChatCompletions::ending_of(const ChatRequest& request, std::size_t index,
                                    const task::Prompt& prompt,
                                    const task::WrittenText& written) const {
  ChatJson ending{{"finish_reason", written.is_cut() ? "length" : "stop"},
                  {"input_cut", prompt.is_cut},
                  {"loop_cut", written.ended_by(model::FinishReason::loop)}};
  if (!request.options.logprobs) return ending;
  const model::Tokenizer& tokenizer = writer_.codec().tokenizer;
  const auto echoed = std::span{prompt.tokens}.first(request.echoes ? prompt.tokens.size() : 0);
  const auto scores = scores_before_stop(tokenizer, written.scores, request.options.stop_texts);
  ending["logprobs"] =
      request.is_chat()
          ? chat_logprobs(tokenizer, scores)
          : completion_logprobs(tokenizer, {echoed, written.prompt_scores, echo_of(request, index)},
                                scores);
  return ending;
}

std::string ChatCompletions::echo_of(const ChatRequest& request, std::size_t index) const {
  if (!request.echoes) return {};
  if (const auto* text = std::get_if<std::string>(&request.prompts[index])) return *text;
  return writer_.codec().tokenizer.decode(std::get<task::TokenIds>(request.prompts[index])).value();
}

Result<std::vector<task::WrittenText>> ChatCompletions::write(std::span<const task::Prompt> prompts,
                                                              task::WritingOptions options,
                                                              net::HttpExchange& exchange) {
  options.gives_up = [&exchange] { return exchange.has_client_left(); };
  HIPPOCRYPT_TRY(auto written,
                 guarded_computation([&] { return writer_.write(prompts, options); }));
  if (exchange.has_client_left() || written.front().ended_by(model::FinishReason::interrupted))
    return Error{Errc::cancelled, "the client has left"};
  return written;
}

Status ChatCompletions::stream(const ChatRequest& request, const task::Prompt& prompt,
                               net::HttpExchange& exchange) {
  ChatJson chunk = new_reply(request);
  const auto send_event = [&exchange](const ChatJson& event) {
    return exchange.send("data: " + event.dump(-1, ' ', false, ChatJson::error_handler_t::replace) +
                         "\n\n");
  };
  const auto send_choice = [&](const ChatJson& choice) {
    chunk["choices"] = ChatJson::array({choice});
    return send_event(chunk);
  };
  // The last header keeps nginx from collecting the stream.
  exchange.begin({200,
                  "text/event-stream; charset=utf-8",
                  "",
                  {{"Cache-Control", "no-store"},
                   {"X-Content-Type-Options", "nosniff"},
                   {"X-Accel-Buffering", "no"}}});
  ChatJson first = choice_with(request, 0, echo_of(request, 0));
  if (request.is_chat()) first["delta"] = {{"role", "assistant"}, {"content", ""}};
  send_choice(first);
  task::WritingOptions options = request.options;
  options.on_text = [&](std::string_view text) {
    return send_choice(choice_with(request, 0, text));
  };
  const auto written = write({&prompt, 1}, std::move(options), exchange);
  if (!written) {
    send_event(chat_error(500, model_failure));
    return written.error();
  }
  ChatJson last = choice_with(request, 0, "");
  last.update(ending_of(request, 0, prompt, written->front()));
  send_choice(last);
  if (request.streams_usage) {
    chunk["choices"] = ChatJson::array();
    chunk["usage"] = usage_of(*written);
    send_event(chunk);
  }
  exchange.send("data: [DONE]\n\n");
  return {};
}

Result<ChatJson> ChatCompletions::complete(const ChatRequest& request,
                                           std::span<const task::Prompt> prompts,
                                           net::HttpExchange& exchange) {
  if (request.streams) {
    HIPPOCRYPT_TRY_VOID(stream(request, prompts.front(), exchange));
    return ChatJson::object();
  }
  HIPPOCRYPT_TRY(const auto written, write(prompts, request.options, exchange));
  ChatJson reply = new_reply(request);
  for (std::size_t i = 0; i < written.size(); ++i) {
    ChatJson choice = choice_with(request, i, echo_of(request, i) + written[i].generation.text());
    choice.update(ending_of(request, i, prompts[i], written[i]));
    reply["choices"].push_back(std::move(choice));
  }
  reply["usage"] = usage_of(written);
  return reply;
}

}  // namespace hippocrypt::app
