#include "app/inference/serve/json_messages.hpp"

#include <fmt/format.h>

#include "app/inference/serve/chat_completions.hpp"
#include "app/inference/serve/note_request.hpp"
#include "base/json_nesting.hpp"

namespace hippocrypt::app {
namespace {

/// Returns an upper bound on the values in JSON, without parsing it.
std::size_t count_json_values(std::string_view text) {
  std::size_t values = 1;
  bool is_in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') is_in_string = !is_in_string;
    if (!is_in_string && (text[at] == ',' || text[at] == '[' || text[at] == '{')) ++values;
    if (text[at] == '\\') ++at;
  }
  return values;
}

}  // namespace

Result<nlohmann::json> parse_request_body(const std::string& text) {
  if (is_nested_deeper(text, 64))
    return Error{Errc::malformed, "the JSON is nested deeper than 64 levels; send only the notes"};
  if (count_json_values(text) > most_served_values) {
    return Error{Errc::out_of_range,
                 fmt::format("the JSON has more than {} values; send fewer notes at once",
                             most_served_values)};
  }
  auto body = nlohmann::json::parse(text, nullptr, false);
  if (body.is_object()) return body;
  return Error{Errc::malformed, "the body is not a JSON object in UTF-8; see /openapi.json"};
}

net::HttpAnswer served_json(const nlohmann::ordered_json& value, int status) {
  return {status, "application/json",
          value.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + '\n'};
}

net::HttpAnswer served_error(int status, const std::string& sentence) {
  net::HttpAnswer answer = served_json({{"error", sentence}}, status);
  if (status == 401) answer.headers["WWW-Authenticate"] = R"(Basic realm="hippocrypt", Bearer)";
  if (status == 429 || status == 503) answer.headers["Retry-After"] = "1";
  return answer;
}

net::HttpAnswer nothing_to_send(int status) { return {status, "", ""}; }

void reword_for_chat_clients(net::HttpAnswer& answer) {
  if (answer.status < 400 || answer.body.empty()) return;
  const auto sentence = nlohmann::json::parse(answer.body).at("error").get<std::string>();
  answer.body = served_json(chat_error(answer.status, sentence)).body;
}

}  // namespace hippocrypt::app
