// Ends sentences from the second rules on, which read the words and case on both sides of a stop.
#pragma once

#include <string_view>

#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

/// Returns the first sentence of an item, which must not begin with white space.
std::string_view sentence_by_both_sides(std::string_view item, StructureRules rules);

/// Returns whether the last word is one such as "approx" or "susp", before another word.
bool ends_in_leading_abbreviation(std::string_view text);

}  // namespace hippocrypt::notes
