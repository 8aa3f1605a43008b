#pragma once
// The values of a workbook's cells as text (ECMA-376, part 1, sections 18.8.31 and 22.9.2.19).

#include <optional>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

/// Replaces escapes such as _x000D_ by their characters.
void decode_cell_escapes(std::string& text);

/// Returns whether a text is exactly as long as Excel allows, so that it was probably cut off.
bool fills_cell(std::string_view text);

/// Stands for a format that shown_number cannot apply, as those of fractions are.
inline constexpr std::string_view unknown_format = "?/?";

/// Returns a stored number with at most 15 decimals, and without an exponent if it is whole.
std::string plain_number(std::string_view stored);

/// Applies a format to a whole number if it only pads and groups, as 0000000 and "P"000-00 do.
std::string id_in_format(std::string plain, std::string_view format);

/// Returns a plain number as Excel shows it in English, or nothing if the format is unknown. A
/// date counts from `first_day`, and is given in ISO 8601.
std::optional<std::string> shown_number(std::string_view plain, std::string_view format,
                                        double first_day);

}  // namespace hippocrypt::notes
