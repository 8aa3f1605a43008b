#include "task/notes/reading/markup/symbol_fonts.hpp"

#include <utf8proc.h>

#include <algorithm>

#include "base/characters.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"

namespace hippocrypt::notes {
namespace {

// These follow Adobe's Symbol encoding, from 0x20 and from 0xA0. Its "m" becomes the micro sign,
// and the pieces of large brackets become whole ones.
constexpr std::u32string_view symbol_low =
    U" !∀#∃%&∋()*+,-./0123456789:;<=>?"
    U"≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"
    U"‾αβχδεφγηιϕκλµνοπθρστυϖωξψζ{|}~ ";
constexpr std::u32string_view symbol_high =
    U" ϒ′≤/∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…|—↵"
    U"ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓"
    U"◊⟨®©™∑((([[[{{{| ⟩∫∫∫∫)))]]]}}} ";
static_assert(symbol_low.size() == 96 && symbol_high.size() == 96);

/// Keeps check boxes, ticks and arrows. The other pictures serve as bullets.
char32_t wingdings_character(char32_t byte) {
  constexpr std::u32string_view bytes =
      U" opq\xA8x\xFD\xFE\xFB\xFC\xDF\xE0\xE1\xE2\xE7\xE8\xE9\xEAJKL";
  constexpr std::u32string_view signs = U" ☐☐☐☐☒☒☑✗✓←→↑↓←→↑↓☺😐☹";
  static_assert(bytes.size() == signs.size());
  const std::size_t at = bytes.find(byte);
  return at == std::u32string_view::npos ? U'•' : signs[at];
}

}  // namespace

SymbolFont symbol_font_named(std::string_view name) {
  const std::string plain = lower(without_outer_spaces(name));
  if (plain == "symbol" || plain == "symbolmt" || plain == "symbol mt") return SymbolFont::symbol;
  return plain == "wingdings" ? SymbolFont::wingdings : SymbolFont::none;
}

char32_t symbol_character(SymbolFont font, char32_t code) {
  const bool is_private = code >= 0xF020 && code <= 0xF0FF;
  if (!is_private && (font == SymbolFont::none || code < 0x20 || code > 0xFF)) return code;
  const char32_t byte = code & 0xFF;
  if (byte == 0xA0) return U' ';
  if (font == SymbolFont::wingdings) return wingdings_character(byte);
  return byte < 0x80 ? symbol_low[byte - 0x20] : byte < 0xA0 ? U' ' : symbol_high[byte - 0xA0];
}

std::string in_symbol_font(SymbolFont font, std::string_view text) {
  if (font == SymbolFont::none && text.find('\xEF') == std::string_view::npos)
    return std::string{text};
  std::string shown;
  while (!text.empty()) {
    utf8proc_int32_t code = 0;  // becomes -1, and so U+FFFD, at a byte that is not UTF-8
    const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(text.data());
    const auto size =
        std::max<utf8proc_ssize_t>(utf8proc_iterate(bytes, std::ssize(text), &code), 1);
    shown += utf8_of(symbol_character(font, static_cast<char32_t>(code)));
    text.remove_prefix(static_cast<std::size_t>(size));
  }
  return shown;
}

}  // namespace hippocrypt::notes
