#pragma once
// What was found while notes were read. It holds no text of a note and no patient ID.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hippocrypt/notice.hpp"
#include "task/notes/note.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::notes {

enum class NoteFormat : std::uint8_t {
  json_lines,
  json_list,
  table,
  folder,
  supplied,
  workbook,
  fhir,
  hl7v2,
  cda,
  label_studio,
  conll,
  pubtator,
  bioc,
};

/// Returns the format's name in JSON, such as "json-lines".
std::string_view to_string(NoteFormat format);

/// The fields that notes were made of, as the file calls them; empty where it has none.
struct FieldNames {
  std::string text = {}, patient = {}, note = {}, split = {}, line = {}, label = {};
};

/// Something that a reader converts or leaves out.
struct Finding {
  std::string_view key;    ///< in JSON: "rtf"
  std::string_view words;  ///< before the number: "notes converted from RTF"
  bool is_loss = false;    ///< something was left out, so every command warns of it
  /// Releases up to 522d9b0 read such notes differently, so that their runs cannot resume.
  bool changes_reading = false;
  bool differs_in_earlier_run = false;  ///< ReadOptions::is_of_earlier_run gives other notes
};

inline constexpr Finding garbled_notes{
    "garbled", "notes in which over a tenth of a text is replacement characters or ???", true};

struct FindingCount {
  Finding finding;
  std::size_t count = 0;
};

/// Describes the cases that notes form, and how a label file was joined to them.
struct CaseReport {
  /// Is "note", "patient" or the notes' columns, as ReadOptions::case_field takes them.
  std::string case_field = "note";
  std::vector<std::string> fields = {};  ///< whose labels are "FIELD=VALUE"
  std::vector<std::string> keys = {};    ///< on which the label file was joined
  std::size_t cases = 0, rows = 0, rows_without_note = 0, notes_without_row = 0;
  std::size_t uncoded = 0;  ///< cases about which ReadOptions::uncoded decides
  /// Holds the code and the sentence of each warning about the join or the labels.
  std::vector<std::pair<std::string, std::string>> warnings = {};
};

/// Describes the fields of inputs and their answers.
struct PairReport {
  std::vector<std::string> inputs = {};        ///< of any record
  std::vector<std::string> usual_inputs = {};  ///< of most records, so in a table all of them
  std::string answer = {};                     ///< of most records
  std::vector<Notice> notices = {};  ///< say which columns are used, and what may be a mistake
};

struct NoteFileReport {
  /// Of a folder or an archive, that of its exports; `folder` if it holds single texts.
  NoteFormat format = NoteFormat::json_lines;
  std::string container;  ///< "gzip", "zip", "tar and gzip", "folder"; empty for a plain file
  std::string encoding = "UTF-8";
  char separator = '\0';  ///< of a table; '\0' also where it has one column
  FieldNames fields;
  std::vector<std::string> ignored;        ///< other fields
  std::vector<std::string> ignored_files;  ///< of a folder or an archive; they may name patients
  bool has_patients = true;                ///< false: every text stands for a patient of its own
  bool has_input_units = false;            ///< the notes with one input stand for one patient
  bool has_split = true;                   ///< false: held-out patients were drawn by their ids
  /// The ID of a patient who is held out only because no hash is low enough; it is never printed.
  std::string forced_heldout;

  std::size_t lines = 0;  ///< all lines, also blank ones; in a folder, files
  std::size_t blank_lines = 0;
  std::size_t notes = 0;
  std::size_t found_notes = 0;  ///< counts them before any is left out by its patient or split
  std::size_t train_patients = 0;
  std::size_t heldout_patients = 0;
  std::size_t median_notes = 0;  ///< of a patient
  std::size_t most_notes = 0;    ///< of a patient

  std::size_t invalid_utf8_lines = 0;  ///< lines that were made UTF-8
  std::size_t replaced_sequences = 0;  ///< what could not be read and became U+FFFD
  std::size_t rounded_ids = 0;         ///< notes whose patient's id a spreadsheet has rounded
  std::size_t without_text = 0;        ///< left out: nothing to learn
  std::size_t without_patient = 0;     ///< left out: others name their patient
  std::size_t repeated = 0;            ///< left out: the same note again

  std::vector<FindingCount> findings;  ///< in the order of their first occurrence
  std::vector<std::string> remarks;    ///< sentences for the summary
  /// Sentences that may name a file, a document or a link. Only `notes check` prints them.
  std::vector<std::string> named_remarks;
  /// Doubts about the patient; with ReadOptions::needs_patients the first is an error instead.
  std::vector<std::string> doubts;
  OriginMarks origins;  ///< that stand anywhere in the notes or their label file
  CaseReport cases;
  PairReport pairs;

  /// Counts a finding, whose texts must be literals.
  void count(const Finding& finding, std::size_t times = 1);
  /// Returns how often the finding with this key was counted.
  std::size_t count_of(std::string_view key) const;
};

/// In a folder of texts, the path of a file holds a patient's id. Messages therefore give the
/// file's number, unless they only answer a user who has asked about these notes.
enum class FileNames : std::uint8_t { hidden, shown };

/// Returns what was read, changed and left out, a sentence for each.
std::vector<std::string> describe(const NoteFileReport& report,
                                  FileNames file_names = FileNames::hidden);

/// Returns only the sentences about what was lost or left out.
std::vector<std::string> describe_losses(const NoteFileReport& report);

/// Returns the patient's field, the number of patients, and their median and largest number of
/// notes in one sentence.
std::string describe_patients(const NoteFileReport& report);
/// Returns whether a field names the patients, and they were counted.
bool has_counted_patients(const NoteFileReport& report);

/// Counts the notes whose characters a wrong conversion has replaced, often before their export.
void count_lost_characters(std::span<const Note> notes, NoteFileReport& report);

}  // namespace hippocrypt::notes
