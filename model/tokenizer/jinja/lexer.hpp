#pragma once
// A Jinja template as tokens.

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace hippocrypt::model::jinja {

/// Is thrown within this folder, and becomes an Error in parse and render.
struct Failure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Token {
  enum class Type { text, string, number, name, symbol, end };
  Type type = Type::end;
  std::string text;
};

/// Returns the tokens, of which the last is Type::end. The delimiters of tags are symbols. White
/// space around tags is removed as by trim_blocks and lstrip_blocks, which transformers sets.
std::vector<Token> tokenize(std::string_view source);

}  // namespace hippocrypt::model::jinja
