// The name of a link between mentions, which annotations and tasks must spell alike.
#pragma once

#include <string>

#include "base/trim.hpp"

namespace hippocrypt {

/// Returns the name in lower case, with underscores for spaces and punctuation but the hyphen.
inline std::string link_name(std::string_view written) {
  std::string name = lower(without_outer_spaces(written));
  for (char& c : name) {
    if (static_cast<unsigned char>(c) < 0x80 && !is_alnum(c) && c != '-') c = '_';
  }
  return name;
}

}  // namespace hippocrypt
