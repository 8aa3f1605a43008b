// Undoes what typing and line wrapping have done to identifiers, so that the rules know them.
#pragma once

#include "clinical/deidentify/normalize.hpp"

namespace hippocrypt::privacy {

/// Takes normalised text, to which the result's sources point. Wrapped lines are joined, also
/// where a word or a number was divided. A blank separates a date or a telephone number from the
/// word that it is joined to, and a name from a word in lower case.
NormalizedText repaired_text(std::string_view normalized);

}  // namespace hippocrypt::privacy
