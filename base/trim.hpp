#pragma once
// Removes white space from both ends of a text.

#include <string_view>

#include "base/text.hpp"

namespace hippocrypt {

constexpr std::string_view without_outer_spaces(std::string_view text,
                                                std::string_view spaces = " \t\r\n") {
  text.remove_prefix(std::min(text.find_first_not_of(spaces), text.size()));
  return text.substr(0, text.find_last_not_of(spaces) + 1);
}

}  // namespace hippocrypt
