#include "task/notes/reading/markup/symbol_fonts.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/markup/plain_text.hpp"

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
  while (!name.empty() && is_space(name.back())) name.remove_suffix(1);
  const std::string plain = lower(after_spaces(name));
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
    const std::size_t size = std::max<std::size_t>(utf8_sequence_size(text), 1);
    char32_t code = static_cast<std::uint8_t>(text.front()) & (size == 1 ? 0xFFU : 0x7FU >> size);
    for (const char c : text.substr(1, size - 1))
      code = code << 6 | (static_cast<std::uint8_t>(c) & 0x3FU);
    shown += utf8_of(symbol_character(font, code));
    text.remove_prefix(size);
  }
  return shown;
}

}  // namespace hippocrypt::notes
