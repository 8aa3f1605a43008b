#pragma once

namespace hippocrypt {

/// Most bytes are such, which spares them a search for the white space of Unicode.
constexpr bool is_visible_ascii(char c) { return c > ' ' && c <= '~'; }

}  // namespace hippocrypt
