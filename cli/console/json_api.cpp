#include "cli/console/json_api.hpp"

#include <algorithm>
#include <utility>

#include "base/ordered_json.hpp"
#include "base/text.hpp"
#include "cli/console/child.hpp"
#include "cli/console/privacy_texts.hpp"
#include "cli/console/worker/worker.hpp"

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

}  // namespace

Result<Json> body_of(net::HttpExchange& exchange) {
  std::string text;
  HIPPOCRYPT_TRY_VOID(exchange.read_body(most_body_bytes, [&text](std::string_view piece) {
    text += piece;
    return Status{};
  }));
  if (text.empty()) return Json::object();
  Json body = parse_ordered_json(text, deepest_nesting);
  if (!body.is_object()) return Error{Errc::malformed, "the request's body is not a JSON object"};
  return body;
}

void answer_json(net::HttpExchange& exchange, int status, const Json& value) {
  net::HttpAnswer answer{status, "application/json", json_line(with_epsilon_texts(value)) + '\n'};
  answer.headers["X-Content-Type-Options"] = "nosniff";
  exchange.answer(answer);
}

void add_route(net::HttpRouter& router, const char* method, const char* pattern,
               std::function<Status(net::HttpCall&)> function) {
  router.add(method, pattern, [function = std::move(function)](net::HttpCall& call) {
    if (const Status sent = function(call); !sent) {
      const Error& error = sent.error();
      Json answer{{"error", error.detail}};
      if (error.reason != ErrorReason::none) answer["reason"] = to_string(error.reason);
      answer_json(call.exchange, status_of(error.code), answer);
    }
  });
}

void add_json(net::HttpRouter& router, const char* method, const char* pattern,
              JsonFunction function) {
  add_route(router, method, pattern, [function = std::move(function)](auto& call) -> Status {
    HIPPOCRYPT_TRY(const Json body, body_of(call.exchange));
    HIPPOCRYPT_TRY(const Json value, function(call, body));
    answer_json(call.exchange, 200, value);
    return {};
  });
}

net::HttpAnswer attachment(const char* type, std::string file_name) {
  for (char& c : file_name) {
    if (!is_lower(c) && !is_upper(c) && !is_digit(c) && c != '.' && c != '_') c = '-';
  }
  return {200,
          type,
          "",
          {{"Content-Disposition", "attachment; filename=\"" + file_name + '"'},
           {"X-Content-Type-Options", "nosniff"}}};
}

void answer_page(net::HttpExchange& exchange, std::string page) {
  net::HttpAnswer answer{200, "text/html; charset=utf-8", std::move(page)};
  answer.headers["Content-Security-Policy"] =
      "default-src 'none'; style-src 'unsafe-inline'; img-src 'self'; frame-ancestors 'none'";
  exchange.answer(answer);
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
  arguments.insert(std::ranges::find(arguments, "--"), "--json");
  HIPPOCRYPT_TRY(const std::string output, output_of(arguments, exchange));
  Json value = parse_ordered_json(output);
  if (value.is_discarded()) return Error{Errc::malformed, "the program has printed no JSON"};
  return value;
}

Result<Json> remarks_of(const std::vector<std::string>& arguments,
                        const net::HttpExchange& exchange, const char* key, const char* code) {
  Json notices, warnings = Json::array();
  const auto ignore = [](std::string_view) { return Status{}; };
  HIPPOCRYPT_TRY_VOID(stream_of(arguments, exchange, {}, ignore, &notices));
  std::string text;
  for (const Json& notice : notices) {
    if (text_in(notice, "level") == "warning") warnings.push_back(text_in(notice, "text"));
    if (text_in(notice, "code") == code) text += text_in(notice, "text");
  }
  return Json{{"warnings", warnings}, {key, text}};
}

Result<Json> ask_worker(const char* work, const Json& request, const net::HttpExchange& exchange) {
  HIPPOCRYPT_TRY(const std::string output,
                 output_of({worker_command, work}, exchange, json_line(request)));
  Json answer = parse_ordered_json(output);
  if (!answer.is_object()) return Error{Errc::io, "the program has printed no JSON"};
  if (answer.contains("error")) {
    return Error{answer.at("code").get<Errc>(), text_in(answer, "error"),
                 answer.value("reason", ErrorReason::none)};
  }
  return answer;
}

}  // namespace hippocrypt::cli
