#include "base/json_nesting.hpp"

#include "base/json_depth.hpp"

namespace hippocrypt {

bool is_nested_deeper(std::string_view json, std::size_t limit) {
  JsonDepth brackets;
  for (const char c : json) {
    brackets.add(c);
    if (brackets.depth() > limit) return true;
  }
  return false;
}

}  // namespace hippocrypt
