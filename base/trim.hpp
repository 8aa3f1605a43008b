#pragma once
// Removes white space from both ends of a text.

#include <string_view>

#include "base/text.hpp"

namespace hippocrypt {

constexpr std::string_view without_outer_spaces(std::string_view text) {
  text = after_spaces(text);
  while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
  return text;
}

}  // namespace hippocrypt
