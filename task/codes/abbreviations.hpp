// Finds the abbreviation that a note defines for a mention.
#pragma once

#include "notes/fact_place.hpp"

namespace hippocrypt::task {

// Reads "cystic fibrosis (CF)" and "CF (cystic fibrosis)". Returns an empty text if there is none.
std::string_view defined_abbreviation(std::string_view text, notes::TextPlace mention);

}  // namespace hippocrypt::task
