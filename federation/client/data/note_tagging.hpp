#pragma once
// What a hospital's training notes are recognised by when they come again in another file.

#include <span>

#include "notes/note.hpp"
#include "privacy/registry/note_tags.hpp"

namespace hippocrypt::federation {

/// Returns the tags of the train split, not yet keyed. White space does not count. A text that
/// several patients have is boilerplate and tells nothing. Any other gives a likely tag, which
/// survives new ids, and with the patient's id a certain one, unless it is only a few words. A
/// patient with nothing but boilerplate gives a likely tag of id and text.
privacy::NoteTags tags_of(std::span<const notes::Note> notes);

}  // namespace hippocrypt::federation
