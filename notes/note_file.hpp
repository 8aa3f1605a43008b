#pragma once
// Files of notes, as hospitals' systems export them: JSON Lines, a JSON list, tables (CSV, TSV), or
// a folder of texts. docs/reference/notes.md describes them for users.

#include <cstddef>
#include <filesystem>
#include <iosfwd>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/limits.hpp"
#include "notes/note.hpp"
#include "notes/reading/encoding.hpp"
#include "notes/reading/fields.hpp"

namespace hippocrypt::notes {

enum class NoteFormat : std::uint8_t { json_lines, json_list, table, folder, supplied };

/// "json-lines", "json-list", "table", "folder" or "supplied" (by a program).
std::string_view to_string(NoteFormat format);

/// What was found while reading.
struct NoteFileReport {
  NoteFormat format = NoteFormat::json_lines;
  Encoding encoding = Encoding::utf8;
  char separator = '\0';  ///< of a table; '\0' also where it has one column
  FieldNames fields;      ///< what the notes were made of, as the file calls it; empty: it has none
  std::vector<std::string> ignored;  ///< other fields; in a folder, files that are no texts
  bool has_patients = true;          ///< false: every text stands for a patient of its own
  bool has_split = true;             ///< false: held-out patients were drawn by their ids

  std::size_t lines = 0;  ///< all lines, also blank ones; in a folder, files
  std::size_t blank_lines = 0;
  std::size_t notes = 0;
  std::size_t train_patients = 0;
  std::size_t heldout_patients = 0;

  std::size_t invalid_utf8_lines = 0;  ///< lines that were made UTF-8
  std::size_t replaced_sequences = 0;  ///< what could not be read and became U+FFFD
  std::size_t rounded_ids = 0;         ///< notes whose patient's id a spreadsheet has rounded
  std::size_t without_text = 0;        ///< left out: nothing to learn
  std::size_t without_patient = 0;     ///< left out: others name their patient
  std::size_t repeated = 0;            ///< left out: the same note again
};

/// The notes of a file, in its order.
struct NoteFile {
  std::vector<Note> notes;
  NoteFileReport report;

  /// The patients of `split`, in the order of their first notes.
  std::vector<Patient> patients(Split split) const { return group_by_patient(notes, split); }
};

/// In a folder of texts, the path of a file holds a patient's id. Messages therefore give the
/// file's number, unless they only answer a user who has asked about these notes.
enum class FileNames : std::uint8_t { hidden, shown };

/// Reads and checks notes; the format and the encoding follow from the content. Every message names
/// the file and, where there is one, the line. Errors: not_found; io; limit_exceeded (see
/// limits.hpp); unsupported (a file of another kind, as a spreadsheet); malformed (no notes; a line
/// that is no note; no field for the text, or several; two notes of a patient with one id);
/// mismatch (a patient in both splits).
Result<NoteFile> read_notes(const std::filesystem::path& path, const FieldNames& fields = {},
                            FileNames file_names = FileNames::hidden);

/// The same of what a pipe still has; `name` is its name in messages.
Result<NoteFile> read_notes(std::istream& pipe, const std::filesystem::path& name,
                            const FieldNames& fields = {});

/// The largest file that read_texts takes unless its name says that it holds notes.
inline constexpr std::size_t max_text_file_bytes = std::size_t{256} << 20;

/// Returns texts to measure a model on: one for each note of whatever read_notes reads, or the
/// whole of a plain text file. A file holds notes if its name ends in .jsonl, .ndjson, .json, .csv
/// or .tsv, or if its content shows it. `warnings` receives what was left out or changed. Errors:
/// those of read_notes; malformed (an empty file).
Result<std::vector<std::string>> read_texts(const std::filesystem::path& path,
                                            std::vector<std::string>* warnings = nullptr);

/// What was read, changed and left out, a sentence for each; without any text of a note.
std::vector<std::string> describe(const NoteFileReport& report,
                                  FileNames file_names = FileNames::hidden);

/// Whether the file is JSON Lines in UTF-8 with the text where write_notes puts it, so that it can
/// be changed line by line. False also where read_notes has a better error than a look at lines.
bool is_own_format(const std::filesystem::path& path);

/// Writes JSON Lines that read_notes reads back as the same notes, atomically. Where no note has a
/// patient_id, the file has none either. Errors: io; limit_exceeded; malformed (no notes; an empty
/// or overlong field; text that is not UTF-8; a repeated note_id); mismatch (a patient in both
/// splits).
Status write_notes(const std::filesystem::path& path, std::span<const Note> notes);

}  // namespace hippocrypt::notes
