#pragma once
// Fonts that show signs in place of letters: in Symbol, "mg" reads as micrograms.

#include <cstdint>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

enum class SymbolFont : std::uint8_t { none, symbol, wingdings };

/// Takes a font's name in any case.
SymbolFont symbol_font_named(std::string_view name);

/// Returns the character that `font` shows for `code`, which is a byte or its place among the
/// private characters from U+F000. Other codes stay as they are. Without a font, private characters
/// are read as Symbol.
char32_t symbol_character(SymbolFont font, char32_t code);

/// Does the same for every character of a text in UTF-8.
std::string in_symbol_font(SymbolFont font, std::string_view text);

}  // namespace hippocrypt::notes
