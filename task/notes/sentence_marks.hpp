// Reads the case, labels and full stops of text in any script.
#pragma once

#include <string_view>

#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

/// Returns the bytes of the white space that `text` begins with. No-break spaces count.
std::size_t leading_spaces(std::string_view text);
std::string_view trim_spaces(std::string_view text);
std::string_view first_word(std::string_view text);
std::string_view last_word(std::string_view text);
std::size_t count_words(std::string_view text);

bool begins_lower(std::string_view text);
bool begins_upper(std::string_view text);
bool begins_with_letter(std::string_view text);
bool has_lower(std::string_view text);
/// Returns whether a capital and a lowercase letter come first. Text in capitals is never so.
bool is_capitalised(std::string_view text);
bool is_in_capitals(std::string_view text);

/// Takes a word without its last full stop.
bool is_abbreviation(std::string_view word);

/// Returns the few words and the colon that `text` begins with, as in "Fever: no", or nothing.
std::string_view leading_label(std::string_view text, StructureRules rules);

/// Returns whether the text has a mark that can end a sentence.
bool has_stop(std::string_view text);

/// Applies the first rules to an item, which must not begin with white space.
std::string_view first_sentence(std::string_view item);

}  // namespace hippocrypt::notes
