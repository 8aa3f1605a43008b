#pragma once
// Annotations in brat's standoff format (Stenetorp et al. 2012), as the n2c2 corpora have them: a
// file.ann beside each file.txt.

#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/facts.hpp"

namespace hippocrypt::notes {

/// The marked texts in the order of the note, their labels in small letters as kinds. A text that
/// an attribute calls negated or past has the kind "absent_..." or "past_...". Relations, events
/// and comments are passed over. Errors: malformed (names the line).
Result<std::vector<Fact>> read_brat_facts(std::string_view annotations);

}  // namespace hippocrypt::notes
