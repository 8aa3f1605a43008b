#pragma once
// Runs the part of Jinja that chat templates use for conversations without tools. A template is
// outside input: it reaches nothing but its variables, and its time, memory and depth are limited.

#include <string>

#include "model/files/json.hpp"
#include "model/tokenizer/jinja/parser.hpp"

namespace hippocrypt::model::jinja {

/// `variables` is an object. Its member strftime_now, such as "2024-03-31", is the date that the
/// function of this name writes. Errors, with a clause as the detail: mismatch (the template called
/// raise_exception), unsupported (any other failure).
Result<std::string> render(const Node& parsed, const Json& variables);

}  // namespace hippocrypt::model::jinja
