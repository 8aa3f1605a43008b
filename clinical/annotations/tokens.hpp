#pragma once
// Words, tokens and their tags (BIO, IOB1, BIOES, BILOU, or kinds alone), in any script.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/annotations/attribute_meanings.hpp"
#include "task/notes/reading/clinical_readers.hpp"

namespace hippocrypt::notes {

inline constexpr std::size_t max_tag_columns = 16;

/// Returns whether byte `at` lies between two digits, or two letters of a script with spaces.
bool is_inside_word(std::string_view text, std::size_t at);
/// Puts a space between tokens, unless their script has none and `knows_scripts`.
std::string join_tokens(std::span<const std::string> tokens, bool knows_scripts = true);
/// Returns the bytes of each token, or of each word if there are none. The list ends before the
/// first token that the text does not have.
std::vector<Stretch> place_tokens(std::string_view text, std::span<const std::string> tokens);
/// Returns whether the tokens are all words of the text, in their order.
bool spell_text(std::span<const std::string> tokens, std::string_view text);
/// Turns the tags into mentions whose offsets are bytes. A tag such as B-Negated qualifies the
/// mentions of other columns. Errors: malformed (tags, tokens and text disagree), limit_exceeded.
Status mark_tagged_tokens(std::string_view text, const AttributeMeanings& meanings, Marks& marks);

}  // namespace hippocrypt::notes
