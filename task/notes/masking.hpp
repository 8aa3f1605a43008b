#pragma once
// The interface through which training masks identifiers. clinical/deidentify defines it. It is
// bound at link time, so no program can train on unmasked notes because it forgot a registration.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/note.hpp"

namespace hippocrypt::notes {

struct MaskingReport {
  std::size_t identifiers = 0;
  std::optional<Notice> other_languages = {};  ///< warns of notes that the rules do not fit
};

/// Replaces what identifies patients by tags. Each of `units` lists the positions of notes whose
/// names are learned together. With `are_apart`, each text of a note is masked by itself, and its
/// spans move with it. Patient IDs stay, since they never become tokens. Errors: limit_exceeded.
Result<MaskingReport> mask_identifiers(std::span<Note> notes,
                                       std::span<const std::vector<std::uint32_t>> units,
                                       bool are_apart);

/// Returns whether a text of the note is in a language whose names the rules would miss.
bool is_in_other_language(const Note& note);

}  // namespace hippocrypt::notes
