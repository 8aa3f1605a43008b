#pragma once
// Names of runs, hospitals, federations: they become folders and parts of certificates.

#include <cstddef>
#include <string>
#include <string_view>

namespace hippocrypt {

/// Longest plain name, bytes.
inline constexpr std::size_t max_plain_name_bytes = 64;

/// Letters and digits of any script, '-', '_' and '.', at least one and no dot first; at most
/// max_plain_name_bytes of UTF-8.
bool is_plain_name(std::string_view name);

/// Joins the words of a text with '-'. The result may be empty, or too long for a plain name.
std::string hyphenated(std::string_view text);

/// Returns a short name in ASCII that is derived from any text. Many texts get the same one.
std::string plain_name_of(std::string_view text);

/// Folds the capitals and the equivalent characters of every script. Text that is not UTF-8 stays.
std::string unicode_folded(std::string_view text);

/// Returns whether two names differ only in capitals, punctuation or the encoding of accents.
bool are_alike(std::string_view first, std::string_view second);

}  // namespace hippocrypt
