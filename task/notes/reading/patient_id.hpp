#pragma once
// The ways in which exports spell a patient's ID, and values that are none.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}

namespace hippocrypt::notes {

/// The digits of a whole number however it is written: "1" for 1, 1.0 and 1.00, "100000" for 1e5
/// and 1E+05. Everything else stays as it is, also "007" and "1.5".
std::string plain_id(std::string_view text);

/// Whether a spreadsheet has probably rounded the id, as 123456789012 to 1.23457E+11, so that
/// several patients may have the same.
bool is_rounded_id(std::string_view text);

/// Returns the ID without spaces, without the zeros that lead its first number, and in capitals.
/// A long ID in mixed case keeps its case, as does every ID if `keeps_case`.
std::string canonical_id(std::string_view id, bool keeps_case);

/// Returns what the pattern's first group, or else the whole pattern, finds in the value.
std::optional<std::string_view> id_by_pattern(const re2::RE2& pattern, std::string_view value);

/// Returns whether systems write this number where they do not know the patient: 0, -1, 99999.
bool is_placeholder_id(std::string_view id);

/// How much a value resembles language. Each shape resembles it more than the one before.
enum class ValueShape : std::uint8_t {
  code,      ///< S001, AB, Patient 12
  words,     ///< Refill, Ada Lovelace
  phrase,    ///< Side effect
  sentence,  ///< Is this dose still right?
};

ValueShape shape_of_value(std::string_view value);

}  // namespace hippocrypt::notes
