#include "app/inference/serve/model_service.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "app/inference/scoring/heldout_scores.hpp"
#include "app/inference/serve/chat_completions.hpp"
#include "app/inference/serve/json_messages.hpp"
#include "app/inference/serve/note_workers.hpp"
#include "app/inference/serve/openapi.hpp"
#include "app/inference/serve/request_gate.hpp"
#include "app/inference/serve/service_metrics.hpp"
#include "app/inference/serve/service_token.hpp"
#include "app/inference/session/model_origin.hpp"
#include "base/net/http/http_server.hpp"
#include "base/net/http/router.hpp"
#include "base/net/link/place.hpp"
#include "base/sha256.hpp"
#include "base/utf8.hpp"
#include "clinical/writers/labeling_interface.hpp"
#include "task/generation/answer_prompt.hpp"

namespace hippocrypt::app {
namespace {

/// A chat model that has learned no task writes answers, unless the flags ask for another task.
task::Request served_request(task::Request request, const PipelineModels& models) {
  if (!request.flags.instruction.empty()) request.flags.type = task::generation_type().name;
  if (!type_of(models.task()).has_answers && implied_type(request.flags).empty() &&
      models.session()->bundle().can_chat())
    request.flags.type = task::generation_type().name;
  return request;
}

/// Returns whether OpenAI's clients ask for this path, and so expect their form of errors.
bool is_openai_path(const std::string& path) {
  return path == chat_route || path == completions_route || path.starts_with(models_route);
}

class RunningService final : public ModelService {
 public:
  explicit RunningService(ModelServiceOptions options)
      : options_{with_server_watch(std::move(options))},
        gate_{options_.max_requests, 2 * most_served_body_bytes} {}
  ~RunningService() override { gate_.close_and_wait(); }

  Status load();
  void add_routes();
  Status listen();
  std::string url() const override {
    return (options_.certificate.empty() ? "http://" : "https://") +
           net::place_text(options_.address, server_->port());
  }

 private:
  using Route = std::function<net::HttpAnswer(net::HttpExchange&, RequestGate::Ticket&)>;
  using Reader = std::function<Result<NoteRequest>(const nlohmann::json& body)>;

  ModelServiceOptions with_server_watch(ModelServiceOptions options);
  bool can_answer() const { return !gate_.is_closed() && lost_servers_ == 0; }
  void add(const char* method, const std::string& path, const Route& route);
  std::optional<net::HttpAnswer> refusal(const net::HttpExchange& exchange, bool is_probe) const;
  net::HttpAnswer unavailable() const;
  net::HttpAnswer refuse_for_now();
  net::HttpAnswer refuse(const Error& error);
  template <class Read>
  auto read(net::HttpExchange& exchange, const Read& reader)
      -> decltype(reader(nlohmann::json{}, ""));
  void add_chat_routes();
  net::HttpAnswer chat(net::HttpExchange& exchange, RequestGate::Ticket& ticket, bool has_messages);
  net::HttpAnswer describe_model(const net::HttpExchange& exchange) const;
  net::HttpAnswer ask(net::HttpExchange& exchange, RequestGate::Ticket& ticket,
                      const Reader& reader);
  Result<NoteRequest> set_up(const nlohmann::json& body);
  void warn(const Notice& notice);

  std::atomic<int> lost_servers_{0};  // It comes first, because the options' listener uses it.
  const ModelServiceOptions options_;
  const std::atomic<bool> never_stops_{false};
  std::optional<ServiceToken> token_;
  task::TaskConfig task_;
  std::optional<ResultRows> table_;
  std::string version_, origin_, last_warning_;
  NoteWorkers workers_;
  std::unique_ptr<ChatCompletions> chat_;
  std::mutex parsing_, warning_;
  RequestGate gate_;
  ServiceMetrics metrics_;
  net::HttpRouter router_;
  std::unique_ptr<net::HttpServer> server_;  // It is last, because its threads use all the others.
};

/// Each blind server is announced once when it is lost, and once when it is back.
ModelServiceOptions RunningService::with_server_watch(ModelServiceOptions options) {
  options.model.on_notice = [this, tell = options.model.on_notice](const Notice& notice) {
    if (notice.code == "unreachable") ++lost_servers_;
    if (notice.code == "connected") --lost_servers_;
    tell(notice);
  };
  return options;
}

Status RunningService::load() {
  if (!options_.token_file.empty()) {
    HIPPOCRYPT_TRY(token_, ServiceToken::open(options_.token_file, options_.model.on_notice));
  }
  HIPPOCRYPT_TRY(auto models, PipelineModels::open(options_.model, never_stops_, ModelUse::task,
                                                   options_.request.flags.kinds));
  if (!token_) HIPPOCRYPT_TRY_VOID(check_open_service(models));
  NoticeListener log{options_.model.on_notice};
  HIPPOCRYPT_TRY_VOID(
      add_triage(options_.review, options_.request, true, models, log, never_stops_));
  const task::Request request = served_request(options_.request, models);
  HIPPOCRYPT_TRY(Pipeline pipeline, Pipeline::create(models, request, never_stops_));
  if (options_.request.threshold && pipeline.writer() != nullptr)
    return Error{Errc::invalid_config, "this model writes answers; leave out --threshold"};
  if (options_.request.threshold && pipeline.classifies())
    return Error{Errc::invalid_config, "this model classifies; leave out --threshold"};
  for (const Notice& warning : pipeline.warnings()) warn(warning);
  task_ = pipeline.task();
  table_.emplace(pipeline);
  HIPPOCRYPT_TRY(version_, models.version());
  std::string asked = models.details_digest();
  if (!request.flags.kinds.empty() || request.threshold || request.flags.window > 0 ||
      !request.flags.labels.empty()) {
    asked = to_hex(
        sha256(as_bytes(fmt::format("{} {} {} {} {} {}", asked, task_.kinds, task_.labels,
                                    task_.prompt_template, task_.window, pipeline.threshold()))));
  }
  if (!request.decoding.empty())
    asked = to_hex(sha256(as_bytes(asked + decoding_text(task_.decoding))));
  if (!asked.empty()) version_ += '-' + asked.substr(0, 8);
  HIPPOCRYPT_TRY(origin_, models.origin_mark(version_));
  if (const Status kept = remember_model_mark(version_, origin_); !kept) {
    warn(Notice::warning("not_saved",
                         "training may not recognise this model's suggestions by their version: " +
                             kept.error().detail));
  }
  HIPPOCRYPT_TRY_VOID(workers_.start(std::move(pipeline), request, options_.model));
  if (workers_.pipeline().writer() != nullptr)
    chat_ = std::make_unique<ChatCompletions>(workers_.pipeline(), options_.model, version_);
  return {};
}

void RunningService::add_routes() {
  const auto get = [this](const char* path, const net::HttpAnswer& page) {
    add("GET", path, [page](auto&, auto&) { return page; });
  };
  const auto post = [this](const std::string& path, const Reader& reader) {
    add("POST", path,
        [this, reader](auto& exchange, auto& ticket) { return ask(exchange, ticket, reader); });
  };
  const net::HttpAnswer up = served_json({{"status", "UP"}});
  get("/", served_json({{"post", table_route(task_)}, {"openapi", "/openapi.json"}}));
  get("/health", up);
  get("/openapi.json",
      {200, "application/json", openapi_description(task_, *table_, token_.has_value())});
  add("GET", "/ready", [this, up](auto&, auto&) { return can_answer() ? up : unavailable(); });
  add("GET", "/metrics", [this](auto&, auto&) -> net::HttpAnswer {
    return {200, "text/plain; version=0.0.4; charset=utf-8",
            metrics_.page(workers_.work(), gate_.requests())};
  });
  post(table_route(task_), [this](const nlohmann::json& body) {
    return read_table_request(body, *table_, options_.markup == "keep");
  });
  const std::string own = table_route(task_);
  const Route of_other_task = [own](auto&, auto&) {
    return served_error(404, "this model does another task; send the request to " + own);
  };
  for (const char* path : {"/v1/extract", "/v1/classify", "/v1/generate"}) {
    if (path != own) add("POST", path, of_other_task);
  }
  if (chat_) return add_chat_routes();
  add("POST", chat_route, of_other_task);
  add("POST", completions_route, of_other_task);
  add("GET", models_route, of_other_task);
  get("/labeling-interface", {.body = label_studio_interface(task_)});
  post("/setup", [this](const nlohmann::json& body) { return set_up(body); });
  post("/predict", [this](const nlohmann::json& body) {
    return read_prediction_request(body, task_, version_, origin_);
  });
}

void RunningService::add_chat_routes() {
  add("POST", chat_route,
      [this](auto& exchange, auto& ticket) { return chat(exchange, ticket, true); });
  add("POST", completions_route,
      [this](auto& exchange, auto& ticket) { return chat(exchange, ticket, false); });
  add("GET", models_route, [this](auto&, auto&) {
    return served_json(
        {{"object", "list"}, {"data", nlohmann::ordered_json::array({chat_->description()})}});
  });
  for (const std::string name : {"/*", "/*/*"})
    add("GET", models_route + name,
        [this](auto& exchange, auto&) { return describe_model(exchange); });
  router_.add_fallback([](net::HttpCall& call) {
    const auto sentence =
        fmt::format("this service has no such route; use {} or {}", chat_route, completions_route);
    call.exchange.answer(served_json(chat_error(404, sentence), 404));
  });
}

net::HttpAnswer RunningService::describe_model(const net::HttpExchange& exchange) const {
  const std::string path = net::parse_target(exchange.target()).value().path;
  const Status known = chat_->check_name(path.substr(std::string_view{models_route}.size() + 1));
  return known ? served_json(chat_->description()) : served_error(404, known.error().detail);
}

Status RunningService::listen() {
  net::HttpServerOptions http;
  http.name = "the model";
  http.address = options_.address;
  http.port = options_.port;
  if (!options_.certificate.empty()) http.tls = {options_.certificate, options_.key};
  http.max_connections = 200;  // Each takes four of a process's usual 1,024 file descriptors.
  http.closes_only_idle = true;
  http.timeout = std::chrono::seconds{75};  // Proxies keep an idle connection for a minute.
  http.body_timeout = std::chrono::seconds{10};
  HIPPOCRYPT_TRY(server_, net::HttpServer::start(http, [this](auto& one) { router_.handle(one); }));
  options_.model.on_notice(Notice::info(
      "serving",
      fmt::format("the model with the version '{}' answers POST {}{}, as /openapi.json describes",
                  version_, table_route(task_), chat_ ? std::string{" and "} + chat_route : "")));
  return {};
}

void RunningService::add(const char* method, const std::string& path, const Route& route) {
  router_.add(method, path, [this, path, route](net::HttpCall& call) {
    RequestGate::Ticket ticket{gate_};  // It is held until the answer has been sent.
    const auto refused = refusal(call.exchange, path == "/health" || path == "/ready");
    net::HttpAnswer answer = refused ? *refused : route(call.exchange, ticket);
    answer.headers["X-Content-Type-Options"] = "nosniff";
    metrics_.count(path, answer.status);
    if (is_openai_path(path)) reword_for_chat_clients(answer);
    if (!answer.type.empty()) call.exchange.answer(answer);
  });
}

std::optional<net::HttpAnswer> RunningService::refusal(const net::HttpExchange& exchange,
                                                       bool is_probe) const {
  if (token_) {
    if (is_probe || token_->accepts(exchange.header("Authorization"))) return std::nullopt;
    return served_error(401, "the token is missing or wrong; send 'Authorization: Bearer TOKEN'");
  }
  // A page in a local browser can reach the loopback address, also through a name of its own site.
  const std::string_view host = exchange.header("Host");
  if ((host.empty() || net::is_this_machine(host)) && exchange.header("Origin").empty())
    return std::nullopt;
  return served_error(403,
                      "this request comes from a web page or names another machine; start the "
                      "service with --token-file to allow that");
}

net::HttpAnswer RunningService::unavailable() const {
  if (lost_servers_ > 0)
    return served_error(503, "the blind server cannot be reached; try again later");
  return gate_.is_closed() ? served_error(503, "the service is stopping; try again later")
                           : served_error(429, "the service is overloaded; try again later");
}

net::HttpAnswer RunningService::refuse_for_now() {
  if (can_answer()) warn(Notice::warning("request_refused", "the service is overloaded"));
  return unavailable();
}

net::HttpAnswer RunningService::refuse(const Error& error) {
  // Label Studio shows its users no error.
  const bool is_mismatch = error.code == Errc::mismatch;
  warn(Notice::warning(is_mismatch ? "labeling_interface" : "request_refused", error.detail));
  if (is_mismatch) return served_error(409, error.detail);
  if (error.code == Errc::not_found) return served_error(404, error.detail);
  return served_error(error.code == Errc::limit_exceeded ? 413 : 400, error.detail);
}

template <class Read>
auto RunningService::read(net::HttpExchange& exchange, const Read& reader)
    -> decltype(reader(nlohmann::json{}, "")) {
  std::string text;
  HIPPOCRYPT_TRY_VOID(exchange.read_body(most_served_body_bytes, [&text](std::string_view piece) {
    text += piece;
    return Status{};
  }));
  // Parsed JSON can take thirty times its size, so only one large body is parsed at a time.
  std::unique_lock lock{parsing_, std::defer_lock};
  if (text.size() > 65'536) lock.lock();
  HIPPOCRYPT_TRY(const nlohmann::json body, parse_request_body(text));
  return reader(body, text);
}

net::HttpAnswer RunningService::ask(net::HttpExchange& exchange, RequestGate::Ticket& ticket,
                                    const Reader& reader) {
  if (lost_servers_ > 0 || !ticket.enter()) return refuse_for_now();
  const auto request =
      read(exchange, [&](const nlohmann::json& body, const std::string&) { return reader(body); });
  if (!request) return refuse(request.error());
  if (!request->warning.empty()) warn(Notice::warning("request_refused", request->warning));
  std::size_t bytes = 0;
  for (const notes::Note& note : request->input) bytes += whole_text(note).size();
  if (!ticket.reserve(bytes)) return refuse_for_now();
  const auto began = std::chrono::steady_clock::now();
  const auto answers = workers_.answer(request->input);
  if (!answers) {
    warn(Notice::warning("request_failed", answers.error().detail));
    return served_error(500, model_failure);
  }
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - began;
  if (!answers->empty()) metrics_.observe(time.count());
  Result<nlohmann::ordered_json> reply = request->reply(*answers);
  if (!reply) {
    warn(Notice::warning("request_failed", reply.error().detail));
    return served_error(500, "the review queue has failed; the service's log has the cause");
  }
  (*reply)["model_version"] = request->version.empty() ? version_ : request->version;
  return served_json(*reply);
}

net::HttpAnswer RunningService::chat(net::HttpExchange& exchange, RequestGate::Ticket& ticket,
                                     bool has_messages) {
  constexpr int client_has_left = 499;  // This is how nginx counts it.
  if (lost_servers_ > 0 || !ticket.enter()) return refuse_for_now();
  auto request = read(exchange, [&](const nlohmann::json& body, const std::string& text) {
    return has_messages ? read_chat_request(body, text, task_.max_answer_tokens)
                        : read_completion_request(body, text);
  });
  if (!request) return refuse(request.error());
  if (!ticket.reserve(request->bytes())) return refuse_for_now();
  request->options.keeps_markup = options_.markup == "keep";
  if (!request->options.json_schema.empty()) ticket.wait_for_schema_slot();
  const auto prompts = chat_->prepare(*request);
  if (!prompts) return refuse(prompts.error());
  const auto began = std::chrono::steady_clock::now();
  const auto reply = chat_->complete(*request, *prompts, exchange);
  if (!reply && reply.error().code == Errc::cancelled) return nothing_to_send(client_has_left);
  if (!reply) {
    warn(Notice::warning("request_failed", reply.error().detail));
    return request->streams ? nothing_to_send(500) : served_error(500, model_failure);
  }
  metrics_.observe(std::chrono::duration<double>{std::chrono::steady_clock::now() - began}.count());
  return request->streams ? nothing_to_send(200) : served_json(*reply);
}

Result<NoteRequest> RunningService::set_up(const nlohmann::json& body) {
  HIPPOCRYPT_TRY(const auto project, read_labeling_interface(request_field(body, "schema"), task_));
  std::vector<std::string> missing = suggested_values(task_);
  std::erase_if(missing, [&](const std::string& value) { return project.offers(value); });
  if (!missing.empty()) {
    warn(Notice::warning(
        "labeling_interface",
        fmt::format("the labeling interface lacks {}; add these to get suggestions for them",
                    shown(fmt::to_string(fmt::join(missing, ", ")), 400))));
  }
  return NoteRequest{{},
                     [](const auto&) { return nlohmann::ordered_json::object(); },
                     project_version(project, task_, version_)};
}

/// Leaves out repetitions, since Label Studio sets a project up again before every prediction.
void RunningService::warn(const Notice& notice) {
  const std::lock_guard lock{warning_};
  if (std::exchange(last_warning_, notice.text) != notice.text) options_.model.on_notice(notice);
}

}  // namespace

Result<std::unique_ptr<ModelService>> ModelService::start(ModelServiceOptions options,
                                                          const OnNotice& log) {
  if (options.address == "localhost") options.address = "127.0.0.1";
  if (!net::is_this_machine(net::place_text(options.address, options.port)) &&
      (options.certificate.empty() || options.token_file.empty())) {
    return Error{Errc::invalid_config, "--address " + options.address +
                                           " lets other machines in, which takes a token and TLS; "
                                           "add --token-file, --certificate and --key"};
  }
  if (options.token_file.empty() && (options.review.has_target() || !options.review.file.empty())) {
    return Error{Errc::invalid_config,
                 "a review queue holds notes and decisions, which not every user of this machine "
                 "may ask for; add --token-file FILE, which creates a token"};
  }
  options.model.on_notice = log;
  auto service = std::make_unique<RunningService>(std::move(options));
  HIPPOCRYPT_TRY_VOID(service->load());
  service->add_routes();
  HIPPOCRYPT_TRY_VOID(service->listen());
  return std::unique_ptr<ModelService>{std::move(service)};
}

}  // namespace hippocrypt::app
