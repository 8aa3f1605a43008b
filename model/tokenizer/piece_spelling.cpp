#include "model/tokenizer/piece_spelling.hpp"

#include "base/parse.hpp"
#include "base/replace_all.hpp"

namespace hippocrypt::model {

std::string unspell_spaces(std::string_view piece) {
  return replace_all(piece, visible_space, " ");
}

std::string spell_spaces(std::string_view text) { return replace_all(text, " ", visible_space); }

bool is_spaces(std::string_view piece) {
  const std::string text = unspell_spaces(piece);
  return piece.starts_with(visible_space) && text.find_first_not_of(' ') == text.npos;
}

std::optional<std::uint8_t> byte_of_piece(std::string_view piece) {
  if (piece.size() != 6 || !piece.starts_with("<0x") || piece[5] != '>') return {};
  return parse_number<std::uint8_t>(piece.substr(3, 2), 16);
}

std::string spell_byte(std::uint8_t byte) {
  constexpr const char* digits = "0123456789ABCDEF";
  return std::string{"<0x"} + digits[byte >> 4] + digits[byte & 15] + ">";
}

}  // namespace hippocrypt::model
