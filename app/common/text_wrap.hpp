#pragma once
// Breaks text into lines for a terminal.

#include <cstddef>
#include <string>
#include <string_view>

namespace hippocrypt::app {

inline constexpr std::size_t text_columns = 100;

/// Returns `text` broken at spaces into lines of at most `columns`, each ending in a newline.
/// The first line begins with `lead`, and the others with as many spaces. A word is never broken.
std::string wrap_text(std::string_view text, const std::string& lead = {},
                      std::size_t columns = text_columns);

/// Wraps `text`, without its control characters, beside a heading that is padded to `indent`.
std::string wrap_entry(std::string_view heading, std::size_t indent, std::string_view text);

}  // namespace hippocrypt::app
