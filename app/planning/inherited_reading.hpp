#pragma once
// A hospital's next export is read as the last one was, unless the user says otherwise.

#include <vector>

#include "app/planning/notes_source.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::app {

/// Gives `next` each option of `earlier` that it lacks, except those that name a column or a format
/// which the new export does not have. A list with one empty entry, and the label file "none",
/// remove an option. Returns what was kept and what was dropped, for the user.
std::vector<Notice> inherit_reading(const NotesSource& earlier, NotesSource& next);

}  // namespace hippocrypt::app
