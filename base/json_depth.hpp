#pragma once
// Follows the strings and brackets of JSON, character by character and without a parser.

#include <cstddef>

namespace hippocrypt {

class JsonDepth {
 public:
  void add(char c) {
    if (is_escaped_) {
      is_escaped_ = false;
    } else if (c == '"') {
      is_in_string_ = !is_in_string_;
    } else if (is_in_string_) {
      is_escaped_ = c == '\\';
    } else if (c == '{' || c == '[') {
      ++depth_;
    } else if ((c == '}' || c == ']') && depth_ > 0) {
      --depth_;
    }
  }
  bool is_in_string() const { return is_in_string_; }
  std::size_t depth() const { return depth_; }

 private:
  std::size_t depth_ = 0;
  bool is_in_string_ = false, is_escaped_ = false;
};

}  // namespace hippocrypt
