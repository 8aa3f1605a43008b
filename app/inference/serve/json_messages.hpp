#pragma once
// Parses the JSON of a request within its limits, and writes that of answers and errors.

#include <nlohmann/json.hpp>
#include <string>

#include "base/net/http/exchange.hpp"

namespace hippocrypt::app {

/// Errors: malformed (it is no object, or too deep), out_of_range (it has too many values).
Result<nlohmann::json> parse_request_body(const std::string& text);

net::HttpAnswer served_json(const nlohmann::ordered_json& value, int status = 200);
net::HttpAnswer served_error(int status, const std::string& sentence);

/// Stands for an answer that its route has already sent, or that nobody waits for.
net::HttpAnswer nothing_to_send(int status);

/// Gives an answer of served_error the form that OpenAI's clients read.
void reword_for_chat_clients(net::HttpAnswer& answer);

}  // namespace hippocrypt::app
