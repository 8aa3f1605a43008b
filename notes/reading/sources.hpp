#pragma once
// A reader for each kind of file. Each hands its records to a NoteSource, fills its part of the
// report and names file and line in every error.

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

#include "notes/note_file.hpp"
#include "notes/reading/field_catalogue.hpp"
#include "notes/reading/text_file.hpp"

namespace hippocrypt::notes {

/// One row or object of a file.
struct Record {
  std::vector<std::string> names;   ///< of the fields that may be used
  std::vector<std::string> values;  ///< as many
  std::vector<Turn> turns;          ///< of the field of messages
};

/// A file or folder while it is read: gathers its notes, and completes what it leaves out once all
/// are there.
class NoteSource {
 public:
  NoteSource(std::filesystem::path place, const ReadOptions& fields)
      : path{std::move(place)}, catalogue{fields} {}

  /// Takes what `choice` names out of `record` as a note, unless there is nothing to learn: no
  /// text, or no word of the assistant. An instruction, its input and its output become a prompt,
  /// with blank lines between, and its completion. Errors: malformed (an id that is too long or has
  /// control characters, an unknown split), limit_exceeded (max_notes).
  Status take(const FieldChoice& choice, Record& record, std::size_t line);
  void add(const Repairs& repairs);
  /// Numbers were among the patients' ids, so "1.0" means 1.
  void unify_ids() { are_ids_numbers_ = true; }
  Error at(std::size_t line, const Error& error) const;

  /// Makes up patients, ids and splits where there are none, and leaves out notes without a patient
  /// in a file that has patients, and notes that occur twice. The last call. Errors: malformed (no
  /// notes, a named field that is not there, two notes of a patient with one id), mismatch (a
  /// patient in both splits).
  Result<NoteFile> finish();

  std::filesystem::path path;
  FileNames file_names = FileNames::hidden;
  FieldCatalogue catalogue;
  NoteFileReport report;

 private:
  struct Origin {
    std::uint32_t line;
    bool has_split;
  };

  void settle_patients();
  Status group();
  Status drop_repeated();
  /// Keeps the notes for which `keeps` says so, by their position.
  template <class Keeps>
  void filter(const Keeps& keeps);

  std::vector<Note> notes_;
  std::vector<Origin> origins_;  // of each note
  bool are_ids_numbers_ = false;
};

/// The error with the name of its file before it.
Error in_file(const std::filesystem::path& path, const Error& error);

// The readers. Errors: those of read_notes.
Status read_json_notes(TextFile& file, NoteSource& source);
Status read_table_notes(TextFile& file, NoteSource& source);
/// One note a file. The patient is the first folder on the way to it.
Status read_folder_notes(NoteSource& source);

/// Whether the file begins with a JSON object in a line of its own that has its text where the
/// project's own files have it. True also where that cannot be told.
bool has_own_fields(const TextFile& file);
/// Whether the file is a table whose columns are known.
bool is_note_table(TextFile& file);
/// Returns whether a file with the content `text` is JSON or such a table, and so no single text.
bool holds_many_notes(TextFile& file, std::string_view text);

}  // namespace hippocrypt::notes
