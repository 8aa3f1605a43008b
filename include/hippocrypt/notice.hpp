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

  // These conversions serve the callers that still pass plain lines.
  Notice() = default;
  Notice(std::string its_code, std::string its_text, bool warns)
      : code{std::move(its_code)}, text{std::move(its_text)}, is_warning{warns} {}
  Notice(const std::string& plain) : is_warning{plain.starts_with("warning: ")} {
    text = plain.substr(is_warning ? 9 : 0);
  }
  Notice(const char* plain) : Notice{std::string{plain}} {}
  operator std::string() const { return line(); }
};

using OnNotice = std::function<void(const Notice&)>;

}  // namespace hippocrypt
