// Finds the abbreviation that a note defines for a mention.
#pragma once

#include "task/notes/fact_place.hpp"

namespace hippocrypt::task {

// Reads "cystic fibrosis (CF)" and "CF (cystic fibrosis)". Returns an empty text if there is none.
std::string_view defined_abbreviation(std::string_view text, notes::TextPlace mention);

// Does the same, but takes neither a test, as in "cholecystitis (CT)", nor the first of several
// items for an abbreviation, unless it has just the mention's initials.
std::string_view sure_abbreviation(std::string_view text, notes::TextPlace mention);

}  // namespace hippocrypt::task
