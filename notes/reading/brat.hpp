#pragma once
// Annotations in brat's standoff format (Stenetorp et al. 2012), as the n2c2 corpora have them: a
// file.ann beside each file.txt.

#include <string_view>

#include "hippocrypt/result.hpp"
#include "notes/note.hpp"

namespace hippocrypt::notes {

class NoteSource;

struct BratDocument {
  /// Has the ids and the line. Its text is the .txt file as UTF-8, without a byte order mark and
  /// with its original line ends, because offsets count them.
  Note note;
  std::string_view annotations = {};  ///< the .ann file as UTF-8
};

/// Adds the document to `source` as a prompt with its facts and spans, or counts it as left out.
/// The caller puts the .ann file's name before an error. Errors: malformed (names the line of the
/// annotations), those of NoteSource::add_note.
Status take_brat_document(BratDocument document, NoteSource& source);

}  // namespace hippocrypt::notes
