#pragma once
// Notes that a program supplies in place of a file, for example from a database.

#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// One clinical note, or a prompt with its completion. All text is UTF-8.
struct Note {
  std::string patient_id;    ///< must not be empty: the privacy guarantee protects by it
  std::string text;          ///< the note, or the completion of `prompt`
  std::string note_id = {};  ///< distinct within the patient; empty: derived as for a file
  std::string prompt = {};   ///< empty: none
  /// Whether the patient is held out for evaluation. Of the patients for whom no note says so,
  /// about one in ten is, chosen by a hash of the ID.
  std::optional<bool> heldout = {};
};

/// A hospital's notes, given to a run in RunOptions::note_sources; the hospital then needs no
/// `notes` key. They are checked, split, de-identified and charged like those of a file.
///
/// A file is marked with its privacy account, so that no other ledger home can start it at epsilon
/// 0. A source cannot be marked, so the ledger home must be named, in privacy.ledger_home or
/// HIPPOCRYPT_HOME, and must be the same in every run (unless privacy.ledger is "run").
class NoteSource {
 public:
  virtual ~NoteSource() = default;

  /// Returns all notes. A run calls it once, before anything is charged. A resumed run calls it
  /// again, and is refused if the training notes have changed.
  virtual Result<std::vector<Note>> read() = 0;
};

}  // namespace hippocrypt
