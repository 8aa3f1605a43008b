#pragma once
// Turns the keywords "pattern" and "format" into sets of strings.

#include <optional>
#include <string>

#include "model/inference/schema/text_language.hpp"

namespace hippocrypt::model::schemas {

/// Returns texts in which the regular expression finds a match, in ECMAScript as in Python. Where
/// the two differ, as for \w outside ASCII, a character is left out. Lookaround, back references
/// and the like are refused.
TextLanguage texts_of_pattern(const std::string& pattern, Budget& budget);

/// Returns texts of a format; nothing for a format that restricts no string. Others are refused.
std::optional<TextLanguage> texts_of_format(const std::string& format, Budget& budget);

}  // namespace hippocrypt::model::schemas
