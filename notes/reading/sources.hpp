#pragma once
// Every reader hands its records to a NoteSource, fills its part of the report and names file and
// line in every error.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "notes/note_file.hpp"
#include "notes/reading/annotations/converter.hpp"
#include "notes/reading/annotations/marks.hpp"
#include "notes/reading/field_catalogue.hpp"
#include "notes/reading/label_file.hpp"
#include "notes/reading/side_fields.hpp"
#include "notes/reading/tables/column_guess.hpp"
#include "notes/reading/text_file.hpp"

namespace hippocrypt::notes {

/// One row or object of a file.
struct Record {
  std::vector<std::string> names;   ///< of the fields that may be used; a table leaves them out
  std::vector<std::string> values;  ///< one for each name that was given to `choose`
  std::vector<Turn> turns;          ///< of the field of messages
  Marks marks = {};                 ///< what annotators said about it
  SideValues side = {};
};

/// One file of a folder or an archive.
struct FileContext {
  std::filesystem::path name = {};  ///< stands in errors; the caller has made it safe to show
  std::string split = {};           ///< "train", "dev", "test", ...: of notes that give none
  std::string patient = {};         ///< of notes that give none
  std::string path = {};            ///< within the folder; it may name a patient
};

class NoteSource;

/// Notes that a reader holds back until all files have been read.
class HeldNotes {
 public:
  virtual ~HeldNotes() = default;
  /// Adds the notes to `source`. Its errors name their file.
  virtual Status hand_over(NoteSource& source) = 0;
};

/// A file or folder while it is read: gathers its notes, and completes what it leaves out once all
/// are there.
class NoteSource {
 public:
  /// With `labels`, the readers hand their rows to that instead, and finish() is not called.
  NoteSource(std::filesystem::path place, const ReadOptions& options, LabelFile* labels = nullptr);
  NoteSource(const NoteSource&) = delete;
  NoteSource& operator=(const NoteSource&) = delete;
  ~NoteSource();

  const ReadOptions& options() const { return catalogue.finder().names(); }

  /// The notes that follow come from this file.
  void begin_file(FileContext file);
  const FileContext& file() const;
  /// Takes what `choice` names out of `record` as a note, unless there is nothing to learn: no
  /// text, or no word of the assistant. The error lacks file and line, which `at` adds. Errors:
  /// those of add_note and compose_chat.
  Status take(const FieldChoice& choice, Record& record, std::size_t line);
  /// Takes a note of a format that has no fields to choose. The caller sets `note.line`;
  /// `split_word` is the split as the file spells it, and empty if it gives none. Errors: malformed
  /// (an id that is too long or has control characters, an unknown split), limit_exceeded
  /// (max_notes), invalid_config (a wrong option, an id that patient_pattern does not match).
  Status add_note(Note note, std::string_view split_word = {});
  /// Says for the summary where the parts of such notes come from; the first name of each stays.
  void name_fields(const FieldNames& names);
  void add(const Repairs& repairs);
  /// Numbers were among the patients' ids, so "1.0" means 1.
  void unify_ids();
  /// Returns the error with the current file and the line before it; line 0 is left out.
  Error at(std::size_t line, const Error& error) const;

  /// Joins the rows of a note, makes up patients, ids and splits where there are none, and leaves
  /// out notes without a patient in a file that has patients, and notes that occur twice. The last
  /// call. Errors: malformed (no notes, a named field that is not there, two notes of a patient
  /// with one id), mismatch (a patient in both splits), invalid_config (a doubt about the patient).
  Result<NoteFile> finish();

  std::filesystem::path path;
  FileNames file_names = FileNames::hidden;
  FieldCatalogue catalogue;
  FirstColumnGuess first_column;
  SideFields side_fields;
  LabelFile* label_rows;
  std::size_t row = 0;  ///< of the record within its file, from 1; its reader counts
  NoteFileReport report;
  AnnotationConverter annotations;
  std::unique_ptr<HeldNotes> held_notes;  ///< finish() takes them first

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// The error with the name of its file before it.
Error in_file(const std::filesystem::path& path, const Error& error);

/// Returns whether a word, such as the name of a folder, names a split: "train", "dev", "Test".
bool is_split_word(std::string_view word);

}  // namespace hippocrypt::notes
