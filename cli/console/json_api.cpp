#include "cli/console/json_api.hpp"

#include <utility>

#include "base/json_nesting.hpp"
#include "cli/console/child.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::size_t most_body_bytes = std::size_t{1} << 20;
constexpr std::size_t most_output_bytes = std::size_t{64} << 20;
constexpr std::size_t deepest_nesting = 8;

int status_of(Errc code) {
  if (code == Errc::not_found) return 404;
  if (code == Errc::unavailable || code == Errc::budget_exhausted) return 409;
  if (code == Errc::limit_exceeded) return 413;
  return code == Errc::io || code == Errc::tampered ? 500 : 400;
}

Result<Json> body_of(net::HttpExchange& exchange) {
  std::string text;
  HIPPOCRYPT_TRY_VOID(exchange.read_body(most_body_bytes, [&text](std::string_view piece) {
    text += piece;
    return Status{};
  }));
  if (text.empty()) return Json::object();
  Json body = is_nested_deeper(text, deepest_nesting) ? Json{} : Json::parse(text, nullptr, false);
  if (!body.is_object()) return Error{Errc::malformed, "the request's body is not a JSON object"};
  return body;
}

}  // namespace

void answer_json(net::HttpExchange& exchange, int status, const Json& value) {
  net::HttpAnswer answer{status, "application/json",
                         value.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n'};
  answer.headers["X-Content-Type-Options"] = "nosniff";
  exchange.answer(answer);
}

void answer_error(net::HttpExchange& exchange, const Error& error) {
  answer_json(exchange, status_of(error.code), {{"error", error.detail}});
}

void add_json(net::HttpRouter& router, const char* method, const char* pattern,
              JsonFunction function) {
  router.add(method, pattern, [function = std::move(function)](net::HttpCall& call) {
    const auto body = body_of(call.exchange);
    if (!body) return answer_error(call.exchange, body.error());
    const auto value = function(call, *body);
    if (!value) return answer_error(call.exchange, value.error());
    answer_json(call.exchange, 200, *value);
  });
}

void add_json_stream(net::HttpRouter& router, const char* method, const char* pattern,
                     std::function<void(net::HttpExchange&, const Json&)> function) {
  router.add(method, pattern, [function = std::move(function)](net::HttpCall& call) {
    const auto body = body_of(call.exchange);
    body ? function(call.exchange, *body) : answer_error(call.exchange, body.error());
  });
}

Status stream_of(const std::vector<std::string>& arguments, const net::HttpExchange& exchange,
                 const std::string& input, const std::function<Status(std::string_view)>& take) {
  HIPPOCRYPT_TRY(OwnProcess child, OwnProcess::start(arguments, input));
  while (exchange.is_open()) {
    const auto piece = child.read();
    if (!piece) continue;
    if (piece->empty()) return child.finish();
    HIPPOCRYPT_TRY_VOID(take(*piece));
  }
  return Error{Errc::cancelled, "the console has ended"};
}

Result<std::string> output_of(const std::vector<std::string>& arguments,
                              const net::HttpExchange& exchange, const std::string& input) {
  std::string output;
  HIPPOCRYPT_TRY_VOID(stream_of(arguments, exchange, input, [&output](auto piece) -> Status {
    output += piece;
    if (output.size() <= most_output_bytes) return {};
    return Error{Errc::limit_exceeded,
                 "the result is too large for this page; use the command line"};
  }));
  return output;
}

void add_flag(std::vector<std::string>& arguments, const std::string& flag,
              const std::string& value) {
  if (!value.empty()) arguments.push_back(flag + '=' + value);
}

Result<Json> json_of(std::vector<std::string> arguments, const net::HttpExchange& exchange) {
  arguments.emplace_back("--json");
  HIPPOCRYPT_TRY(const std::string output, output_of(arguments, exchange));
  Json value = Json::parse(output, nullptr, false);
  if (value.is_discarded()) return Error{Errc::malformed, "the program has printed no JSON"};
  return value;
}

std::string text_in(const Json& body, const char* key) {
  const auto value = body.find(key);
  return value != body.end() && value->is_string() ? value->get<std::string>() : std::string{};
}

}  // namespace hippocrypt::cli
