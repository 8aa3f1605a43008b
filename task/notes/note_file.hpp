#pragma once
// The one door for notes of every format. docs/reference/notes.md describes the formats for users.

#include <cstddef>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <span>
#include <string>
#include <vector>

#include "base/file.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/limits.hpp"
#include "task/notes/note.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

/// The notes of a file, in its order.
struct NoteFile {
  std::vector<Note> notes;
  NoteFileReport report;

  /// The patients of `split`, in the order of their first notes.
  std::vector<Patient> patients(Split split) const { return group_by_patient(notes, split); }
};

/// Reads and checks the notes of a file, an archive or a folder; the format is
/// derived from the content. Every message names the file and, where there is one, the line.
/// Errors: not_found; io; limit_exceeded (see limits.hpp); unsupported (a file of another kind, as
/// a PDF); malformed (no notes; a line that is no note; no field for the text, or several; two
/// notes of a patient with one id); mismatch (a patient in both splits); invalid_config (an option
/// is wrong, or the file leaves a doubt that only an option can settle).
Result<NoteFile> read_notes(const std::filesystem::path& path, const ReadOptions& options = {},
                            FileNames file_names = FileNames::hidden);

/// The same of what a pipe still has; `name` is its name in messages.
Result<NoteFile> read_notes(std::istream& pipe, const std::filesystem::path& name,
                            const ReadOptions& options = {});

/// Reads one JSON object in memory, as if it were a file with this `name`.
Result<NoteFile> read_record(std::string_view json, const std::string& name,
                             const ReadOptions& options);

/// The largest file that read_texts takes unless its name says that it holds notes.
inline constexpr std::size_t max_text_file_bytes = std::size_t{256} << 20;

using InspectNotes = std::function<Status(const NoteFile&)>;

/// Returns texts to measure a model on: one for each note of whatever read_notes reads, or the
/// whole of a plain text file. A file holds notes if its name ends in .jsonl, .ndjson, .json, .csv
/// or .tsv, or if its content shows it. `warnings` receives what was left out or changed. `inspect`
/// sees the file as notes, if it can be read so. Errors: those of read_notes and of `inspect`;
/// malformed (an empty file).
Result<std::vector<std::string>> read_texts(const std::filesystem::path& path,
                                            std::vector<Notice>* warnings = nullptr,
                                            const ReadOptions& options = {},
                                            const InspectNotes& inspect = {});

/// Returns whether the first record of a regular file has the column.
bool has_column(const std::filesystem::path& path, ReadOptions options, const std::string& name);

struct NoteColumns {
  std::vector<std::string> names;  ///< in the file's order; none for texts, FHIR and the like
  bool needs_text = false;         ///< the user has to say which one holds the text
};

/// Returns the columns of an export, also where the readers know none of their names.
NoteColumns columns_of_notes(const std::filesystem::path& path, ReadOptions options);

/// Whether the file is JSON Lines in UTF-8 with the text where write_notes puts it, so that it can
/// be changed line by line. False also where read_notes has a better error than a look at lines.
bool is_own_format(const std::filesystem::path& path);

/// Writes JSON Lines that read_notes reads back as the same notes, atomically. Where no note has a
/// patient_id, the file has none either. Errors: io; limit_exceeded; malformed (no notes; an empty
/// or overlong field; text that is not UTF-8; a repeated note_id); mismatch (a patient in both
/// splits). Every line carries `origins`.
Status write_notes(const std::filesystem::path& path, std::span<const Note> notes,
                   const OriginMarks& origins = {}, Readers readers = Readers::owner);

}  // namespace hippocrypt::notes
