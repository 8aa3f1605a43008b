#pragma once
// Every reader hands its records to a NoteSource, fills its part of the report and names file and
// line in every error.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "task/notes/note_file.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/field_catalogue.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/gathering/patient_doubts.hpp"
#include "task/notes/reading/marks.hpp"
#include "task/notes/reading/side_fields.hpp"
#include "task/notes/reading/tables/column_guess.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

/// One row or object of a file.
struct Record {
  std::vector<std::string> names;   ///< of the fields that may be used; a table leaves them out
  std::vector<std::string> values;  ///< one for each name that was given to `choose`
  std::vector<Turn> turns;          ///< of the field of messages
  Marks marks = {};                 ///< what annotators said about it
  SideValues side = {};
  bool lacks_answer = false;  ///< its last field was added as a blank answer

  /// Moves the value out, or returns an empty one if no field has the role.
  std::string take(const FieldChoice& choice, FieldRole role) {
    const auto place = choice[role];
    return place ? std::move(values[*place]) : std::string{};
  }
};

/// One file of a folder or an archive.
struct FileContext {
  std::filesystem::path name = {};  ///< stands in errors; the caller has made it safe to show
  std::string split = {};           ///< "train", "dev", "test", ...: of notes that give none
  std::string patient = {};         ///< of notes that give none
  std::string path = {};            ///< within the folder; it may name a patient
};

struct NoteBatches;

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
  const FileContext& file() const { return file_; }
  /// Takes what `choice` names out of `record` as a note, unless there is nothing to learn: no
  /// text, or no word of the assistant. The error lacks file and line, which `at` adds. Errors:
  /// those of add_note and compose_chat.
  Status take(const FieldChoice& choice, Record& record, std::size_t line);
  /// Takes a record for which no fields could be chosen as an input with a blank answer. Returns
  /// false if it has no input either. If all records lack their answer, finish() returns `missing`.
  Result<bool> take_without_answer(Record& record, std::size_t line, const Error& missing);
  /// Takes a note of a format that has no fields to choose. The caller sets `note.line`. Errors:
  /// malformed (an id that is too long or has control characters, an unknown split), limit_exceeded
  /// (max_notes), invalid_config (a wrong option, an id that patient_pattern does not match).
  Status add_note(Note note);
  /// Says for the summary where the parts of such notes come from; the first name of each stays.
  void name_fields(const FieldNames& names);
  /// Calls `take_line` with each line and its number, and then `flush`. Errors get file and line.
  Status read_lines(auto&& lines, const auto& take_line, const auto& flush) {
    while (true) {
      const Result<bool> is_line = lines.next();
      if (!is_line) return at(lines.number(), is_line.error());
      if (!*is_line) break;
      HIPPOCRYPT_TRY_VOID(at(lines.number(), take_line(lines.line(), lines.number())));
    }
    report.lines += lines.number();
    return at(lines.number(), flush());
  }
  /// Numbers were among the patients' ids, so "1.0" means 1.
  void unify_ids() { are_ids_numbers_ = true; }
  /// Returns whether digests in place of the texts would change what finish() reports.
  bool depends_on_texts() const {
    return clinical->depends_on_all_notes() || evidence_.holds_prose();
  }
  /// Returns the error with the current file and the line before it; line 0 is left out.
  Error at(std::size_t line, const Error& error) const;
  Status at(std::size_t line, const Status& status) const {
    return status ? status : at(line, status.error());
  }

  /// Joins the rows of a note, makes up patients, ids and splits where there are none, and leaves
  /// out notes without a patient in a file that has patients, and notes that occur twice. The last
  /// call. Errors: malformed (no notes, a named field that is not there, two notes of a patient
  /// with one id), mismatch (a patient in both splits), invalid_config (a doubt about the patient).
  Result<NoteFile> finish();

  std::filesystem::path path;
  std::string split_of_path;  ///< of its notes that give none; empty unless other files follow
  bool is_empty = false;      ///< reading has failed only because there is no record
  FileNames file_names = FileNames::hidden;
  FieldCatalogue catalogue;
  FirstColumnGuess first_column;
  NoteFileReport report;
  std::unique_ptr<ClinicalReader> clinical;
  SideFields side_fields;
  LabelFile* label_rows;
  std::size_t row = 0;             ///< of the record within its file, from 1; its reader counts
  bool has_times = false;          ///< the start and end of this table are no offsets
  bool keeps_texts = true;         ///< Otherwise digests replace the plain texts of known patients.
  NoteBatches* batches = nullptr;  ///< Unless it is null, notes leave whenever a batch is full.

 private:
  /// Settles the note's IDs and split. Returns false if it has nothing to learn, and counts that.
  Result<bool> prepare(Note& note, std::string split_word, NoteOrigin& origin);
  /// Fills in a template with the values at `parts`, and stores it at `place`. It is blank if all
  /// of them are.
  Status compose(const std::string& form, const std::vector<std::size_t>& parts, std::size_t place,
                 Record& record, bool are_cells, bool is_input);
  Status keep(Note note, NoteOrigin origin);
  void add_side_values(SideValues side, const FieldChoice& choice, Note& note, NoteOrigin& origin);
  Status apply_pattern(std::string& patient) const;
  /// Converts the markup of a whole note. Returns false if it has nothing to learn, and counts
  /// that.
  Result<bool> finish_text(Note& note);

  // These are the steps of finish(), in gathering/finish.cpp. Batches take them too.
  Status name_used_fields();
  Status settle_notes(bool holds_prose, bool are_numbers);
  Status settle_ids(bool holds_prose, bool are_numbers);
  Status finish_rows();
  Status settle_patients();
  Status explain_patients();
  void report_shared_ids(bool drops_plain_ids, std::size_t shared);
  Status doubt_patients(const NumberedPatients& patients);
  Status group();
  Status group_verbatim();
  Status settle_cases();
  Error no_notes();
  Result<NoteFile> finished_file(std::size_t notes);
  // These are in gathering/note_batches.cpp.
  Status make_room(const Note& next, const NoteOrigin& origin);
  Status complete_batch();
  Status finish_batch();
  Result<NoteFile> finish_batches();
  bool keeps_case() const { return report.format == NoteFormat::fhir; }

  Status option_status_;
  std::unique_ptr<re2::RE2> pattern_;
  FileContext file_;
  bool is_file_listed_ = false;  // in gathered_.files
  GatheredNotes gathered_;
  PatientEvidence evidence_;
  NullMarkers null_markers_;
  FieldNames named_fields_;
  FieldNames side_names_;  // of the first plain ID and the first label that SideFields gave
  /// The error of a value that is no ID, which stands unless its field turns out to hold prose.
  std::optional<Error> unfit_patient_;
  std::optional<Error> missing_answer_;
  bool are_ids_numbers_ = false;
  std::uint32_t records_ = 0;
};

/// Hands the records of the source's file, archive or folder to it. Errors: those of read_notes.
Status read_path_records(NoteSource& source);

/// Returns whether the labels come from a second table.
inline bool reads_label_file(const ReadOptions& options) {
  return !options.label_file.empty() && !is_switched_off(options.label);
}

/// The error with the name of its file before it.
Error in_file(const std::filesystem::path& path, const Error& error);
inline Status in_file(const std::filesystem::path& path, const Status& status) {
  return status ? status : in_file(path, status.error());
}

/// Returns whether a word, such as the name of a folder, names a split: "train", "dev", "Test".
bool is_split_word(std::string_view word);

}  // namespace hippocrypt::notes
