#pragma once
// Replaces every occurrence of a piece of text, which must not be empty.

#include <string>
#include <string_view>

namespace hippocrypt {

inline std::string replace_all(std::string_view text, std::string_view from, std::string_view to) {
  std::string out;
  for (std::size_t at = text.find(from); at != text.npos; at = text.find(from)) {
    out.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  return out.append(text);
}

}  // namespace hippocrypt
