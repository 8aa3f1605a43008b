#pragma once
// A message for the user that is not an error.

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace hippocrypt {

/// People read the text, which may be reworded in any release. Programs read the code.
struct Notice {
  std::string code;  ///< such as "weak_parameters"; docs/reference/notices.md lists them
  std::string text;  ///< does not begin with "warning: "
  bool is_warning = false;

  static Notice info(std::string code, std::string text) {
    return {std::move(code), std::move(text), false};
  }
  static Notice warning(std::string code, std::string text) {
    return {std::move(code), std::move(text), true};
  }

  /// Returns the line that a terminal shows.
  std::string line() const { return is_warning ? "warning: " + text : text; }
  bool operator==(const Notice&) const = default;
};

using OnNotice = std::function<void(const Notice&)>;

}  // namespace hippocrypt
