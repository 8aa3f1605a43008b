#pragma once
// The values of a workbook's cells as text (ECMA-376, part 1, sections 18.8.31 and 22.9.2.19).

#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Replaces escapes such as _x000D_ by their characters.
void decode_cell_escapes(std::string& text);

/// Returns whether a text is exactly as long as Excel allows, so that it was probably cut off.
bool fills_cell(std::string_view text);

/// Returns whether a number format only pads and groups digits, as 0000000 and "P"000-00 do.
bool is_id_format(std::string_view format);

/// Returns a stored number without an exponent if it is whole, and then in the format, which is
/// empty or one that is_id_format accepts.
std::string number_cell_text(std::string_view stored, std::string_view format);

}  // namespace hippocrypt::notes
