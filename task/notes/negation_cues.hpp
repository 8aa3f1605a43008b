// The cues of negation that rules read, because annotated notes show too few of them for a head.
// They belong to the second rules of a note's structure, and python/adapter/mentions.py has them
// too.
#pragma once

#include <string_view>
#include <vector>

#include "task/notes/fact_place.hpp"

namespace hippocrypt::notes {

/// Returns the ends of the words, such as "but", at which a negation ends.
std::vector<std::size_t> contrast_ends(std::string_view sentence);

/// A check box or a sign decides about the mentions that end in this place.
struct SignedPlace {
  TextPlace place;
  bool is_denied = false;
};

/// Returns the places in the order of their ends. A ticked box decides nothing by itself, since it
/// may stand under "Denies:".
std::vector<SignedPlace> signed_places(std::string_view sentence);

}  // namespace hippocrypt::notes
