#pragma once
// Internal to cli/console: requests whose answers are JSON.

#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"
#include "net/http/router.hpp"

namespace hippocrypt::cli {

using Json = nlohmann::ordered_json;

/// `body` is what a POST has sent; an object, perhaps an empty one.
using JsonFunction = std::function<Result<Json>(const net::HttpCall& call, const Json& body)>;

/// Answers with the function's value, or with {"error": sentence} and a status that fits.
void add_json(net::HttpRouter& router, const char* method, const char* pattern,
              JsonFunction function);

/// The same for a function that answers itself.
void add_json_stream(net::HttpRouter& router, const char* method, const char* pattern,
                     std::function<void(net::HttpExchange& exchange, const Json& body)> function);

void answer_json(net::HttpExchange& exchange, int status, const Json& value);
void answer_error(net::HttpExchange& exchange, const Error& error);

/// Calls the program with these arguments and standard input, and hands on what it prints as it
/// comes. Errors: its own; cancelled (the console ends); those of `take`, which kill it.
Status stream_of(const std::vector<std::string>& arguments, const net::HttpExchange& exchange,
                 const std::string& input, const std::function<Status(std::string_view)>& take);
/// The same at once.
Result<std::string> output_of(const std::vector<std::string>& arguments,
                              const net::HttpExchange& exchange, const std::string& input = {});
/// The same with --json.
Result<Json> json_of(std::vector<std::string> arguments, const net::HttpExchange& exchange);

/// FLAG=VALUE, unless the value is empty.
void add_flag(std::vector<std::string>& arguments, const std::string& flag,
              const std::string& value);

/// A text of the body; empty where there is none.
std::string text_in(const Json& body, const char* key);

}  // namespace hippocrypt::cli
