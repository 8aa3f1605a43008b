#pragma once
// The syntax tree of a Jinja template.

#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::model::jinja {

/// Trees, values and calls may be nested this deep.
inline constexpr std::size_t max_depth = 128;

/// The comments list a node's children.
enum class Kind {
  string,
  number,
  name,
  list,       ///< items
  dict,       ///< keys and values in turn
  keyword,    ///< the value of a named argument
  operation,  ///< the operands of an operator, filter, method or test (values.hpp)
  logic,      ///< both sides of "and" or "or"
  choice,     ///< condition, then, else; of expressions and of statements
  call,       ///< arguments
  block,      ///< statements and expressions, whose texts are joined
  loop,       ///< target, items, condition, body
  jump,       ///< none; "break" or "continue"
  set,        ///< target, value
  macro,      ///< a call with the parameters, body
};

struct Node {
  Kind kind = Kind::block;
  std::string text = {};
  std::vector<Node> children = {};
  std::size_t depth = 1;
};

/// Errors: unsupported (wrong or unknown syntax, too long, too deep), with a clause as the detail.
Result<Node> parse(std::string_view source);

}  // namespace hippocrypt::model::jinja
