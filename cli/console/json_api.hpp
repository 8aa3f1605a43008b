#pragma once
// Internal to cli/console: requests whose answers are JSON.

#include <functional>
#include <string>
#include <vector>

#include "base/net/http/router.hpp"
#include "cli/console/json_fields.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::cli {

/// `body` is what a POST has sent; an object, perhaps an empty one.
using JsonFunction = std::function<Result<Json>(const net::HttpCall& call, const Json& body)>;

/// Answers with the function's value, or with {"error": sentence} and a status that fits.
void add_json(net::HttpRouter& router, const char* method, const char* pattern,
              JsonFunction function);

/// The same for a function that answers itself, unless it fails.
void add_route(net::HttpRouter& router, const char* method, const char* pattern,
               std::function<Status(net::HttpCall& call)> function);
/// Returns the object that a request has sent. Errors: malformed, those of read_body.
Result<Json> body_of(net::HttpExchange& exchange);
/// Returns the head of an answer that a browser saves as a file.
net::HttpAnswer attachment(const char* type, std::string file_name);
/// Sends a whole page, which may run no script and load nothing.
void answer_page(net::HttpExchange& exchange, std::string page);

void answer_json(net::HttpExchange& exchange, int status, const Json& value);

/// Returns all that stream_of hands on. Errors: also limit_exceeded.
Result<std::string> output_of(const std::vector<std::string>& arguments,
                              const net::HttpExchange& exchange, const std::string& input = {});
/// The same with --json.
Result<Json> json_of(std::vector<std::string> arguments, const net::HttpExchange& exchange);

/// Calls a command that writes files. Returns its "warnings", and under `key` the joined texts of
/// its notices with this `code`.
Result<Json> remarks_of(const std::vector<std::string>& arguments,
                        const net::HttpExchange& exchange, const char* key, const char* code);

/// Has a worker process answer `request`. Errors: the worker's own, with their codes.
Result<Json> ask_worker(const char* work, const Json& request, const net::HttpExchange& exchange);

/// FLAG=VALUE, unless the value is empty.
void add_flag(std::vector<std::string>& arguments, const std::string& flag,
              const std::string& value);

}  // namespace hippocrypt::cli
