#pragma once
// Compares all text of a task that becomes public with patients' notes. Only the text's author may
// do so: refusing another party's text would tell that party who is a patient.

#include <filesystem>
#include <vector>

#include "app/planning/notes_source.hpp"
#include "hippocrypt/notice.hpp"
#include "task/config/task_config.hpp"
#include "task/notes/note_file.hpp"

namespace hippocrypt::app {

struct OwnNotes {
  NotesSource source;
  const notes::NoteFile* file = nullptr;  ///< holds them if they are already read
};

struct ComparedNotes {
  std::vector<OwnNotes> own = {};
  /// Its runs' notes are compared too. Empty: the notes are not real, or the task stays in the
  /// hospital, and only examples are compared.
  std::filesystem::path home = {};
  /// Without it, labels, names and terms need no export to be read.
  bool searches_for_lists = true;
  /// Pairs are invented from these sentences, which are compared as examples are.
  std::vector<std::string> patterns = {};
};

/// Returns the task of a start whose text has already left a hospital. That of a practice run or a
/// public run on this machine has not been compared with real notes, so it gives none.
task::TaskConfig published_task_of(const std::filesystem::path& start_adapter);

/// Refuses an example that repeats a passage of any note, other free text that repeats a passage of
/// only one or two patients, a patient's ID in either, and a long entry of a list that is a whole
/// note. Other passages in lists give a warning, since notes quote terminologies. Text that
/// `of_start` has is already public. Errors: those of read_notes and of the home's files;
/// invalid_config.
Result<std::vector<Notice>> check_public_text(const task::TaskConfig& task,
                                              const task::TaskConfig& of_start,
                                              const ComparedNotes& compared);

}  // namespace hippocrypt::app
