// Short synthetic notes in the layouts that clinicians write and annotated corpora rarely show:
// long denied lists, headings, "Fever: no" and "was ruled out".
#pragma once

#include "task/notes/note.hpp"
#include "task/notes/structure_rules.hpp"

namespace hippocrypt::notes {

/// The notes are annotated for these assertions.
inline constexpr std::string_view synthetic_assertions[] = {"absent", "possible", "family"};

/// Returns the same note for the same index on every machine. Its mentions have the kind `kind`,
/// with the prefixes of their assertions. The second rules add notes with contrasts.
Note assertion_note(std::size_t index, std::string_view kind,
                    StructureRules rules = StructureRules::first);

}  // namespace hippocrypt::notes
