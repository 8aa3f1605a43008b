#pragma once
// The interface through which notes reach the readers of clinical exports: health formats,
// annotations, label files and reviews. clinical/ defines all of it. It is bound at link time, so
// there is no registration that a program could forget.

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/note_file.hpp"
#include "task/notes/reading/gathering/gathered_notes.hpp"
#include "task/notes/reading/input_file.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"
#include "task/notes/reading/text_file.hpp"

namespace hippocrypt::notes {

class NoteSource;
// Only clinical/ knows these types.
class AnnotationConverter;
class HealthExport;
class LabelFile;

// These tell whether a file has the format. `start` is TextFile::start() after white space.
bool begins_fhir(std::string_view start);
bool begins_hl7(std::string_view start);
bool begins_cda(std::string_view start);
bool begins_naaccr(std::string_view start);
bool begins_pubtator(std::string_view start);
bool begins_bioc(std::string_view start);
bool begins_conll(std::string_view start);

// These read a file that stands at its start, as those of readers.hpp do.
Status read_fhir_notes(TextFile& file, NoteSource& source);
Status read_hl7_notes(TextFile& file, NoteSource& source);
Status read_cda_notes(TextFile& file, NoteSource& source);
Status read_naaccr_rows(TextFile& file, NoteSource& source);
Status read_pubtator_notes(TextFile& file, NoteSource& source);
Status read_bioc_notes(TextFile& file, NoteSource& source);
Status read_conll_notes(TextFile& file, NoteSource& source);
/// Reads what the manifest of a FHIR bulk export lists. A file of another kind changes nothing.
Status read_fhir_manifest(const InputFile& input, NoteSource& source);

/// Holds a file.txt with its file.ann, in brat's standoff format.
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

/// Tells by the names of its fields whether a record may have more annotations than a label. Other
/// records take a faster path.
class AnnotationNames {
 public:
  void add(std::string_view name);
  bool are_found() const { return signs_ == 3; }

 private:
  int signs_ = 0;
};

inline constexpr std::string_view token_fields = "tokens words token word";
/// Returns whether the text is "O", "B", "I", or a kind with a prefix such as "B-".
bool is_token_tag(std::string_view text);
/// Returns JSON for a list as pandas writes it into a cell: [(0, 4, 'Drug')] or ['a' 'b'].
std::string json_of_python(std::string_view rest);

struct PhraseFields {
  std::size_t text = 0, phrase = 0;
};
/// Finds the fields of records that mark a phrase by quoting it; nothing for records of another
/// form.
std::optional<PhraseFields> find_phrase_fields(std::span<const std::string> names,
                                               const NoteSource& source);
/// Returns names for the columns of NegEx's test kit, which has no header, or none for other files.
std::vector<std::string> negex_columns(const std::string& start_of_file);
/// Returns the same number for synonyms such as HADM_ID and encounter_id, and 0 for a name that is
/// no ID of a case.
int case_id_kind(std::string_view name);
/// Returns the error for a table that `extract` or `classify` has written.
Error table_of_results();

/// Hands the records of one file that may have annotations to a source. Errors lack file and line:
/// malformed, unsupported, limit_exceeded, those of take_fields.
class AnnotatedRecords {
 public:
  static std::unique_ptr<AnnotatedRecords> create(NoteSource& source);
  virtual ~AnnotatedRecords() = default;

  /// Takes all fields of a record. Rows that hold one word each wait for the end of their text.
  virtual Status add(std::vector<JsonField> fields, std::size_t line) = 0;
  /// Takes the rows that wait; the last call.
  virtual Status flush() = 0;
};

inline constexpr std::string_view no_chosen_note =
    "no note has the values that --where asks for; a value must be that of the whole cell";

/// Gives the notes of one NoteSource their annotations, cases and labels, and holds the documents
/// of health formats until all files are read.
class ClinicalReader {
 public:
  /// The source must outlive the reader, and must have its catalogue and its report.
  static std::unique_ptr<ClinicalReader> create(NoteSource& source, const ReadOptions& options);
  virtual ~ClinicalReader() = default;

  /// Reads the value map and the label file that `options` name; the first call. Errors: those of
  /// read_notes.
  virtual Status read_side_tables(const ReadOptions& options) = 0;
  /// Takes a row of a source that is a label file. Errors: limit_exceeded.
  virtual Status add_label_row(std::span<const std::string> names,
                               std::span<const std::string> values, std::size_t line) = 0;

  /// Returns whether a field may choose notes, form their cases or label them.
  virtual bool wants(std::string_view name) const = 0;
  virtual bool joins_on(std::string_view name) const = 0;  ///< as the ID or the date of a case
  /// Returns the values of such fields, for NoteOrigin::cells.
  virtual std::string pack(std::span<const std::string> names,
                           std::span<const std::string> values) = 0;
  /// Gives a note its marks, and the spans or labels in the cell. Returns false if the note is left
  /// out, which is counted. Errors: malformed, limit_exceeded, invalid_config.
  virtual Result<bool> annotate(Note& note, std::string_view label_cell, Marks& marks) = 0;
  /// Returns the labels in a field such as "category", unless a label file gives them.
  virtual std::optional<std::vector<std::string>> side_labels(std::string_view cell) = 0;
  /// Gives a note the labels in its own columns, before rows that repeat it are merged.
  virtual void take(Note& note, NoteOrigin& origin) = 0;

  /// Returns whether documents wait for hand_over(), which adds them to the source.
  virtual bool holds_documents() const = 0;
  virtual Status hand_over() = 0;
  /// Returns whether settle_annotations() must get all notes at once.
  virtual bool depends_on_all_notes() const = 0;
  /// Merges the records of one text, in all notes or in a batch.
  virtual void settle_annotations(GatheredNotes& gathered) = 0;
  /// Writes their summary. Errors: invalid_config.
  virtual Status finish_annotations() = 0;

  /// Returns the names of the notes' own columns of labels, if they have several.
  virtual std::string own_label_names() const = 0;
  /// Errors: invalid_config (a wrong option, or a column that no record had).
  virtual Status check_cases() const = 0;
  /// Completes all notes, or a batch, once their IDs and splits are settled. Errors:
  /// invalid_config.
  virtual Status settle_cases(GatheredNotes& gathered) = 0;
  /// Writes their summary and the warnings; the last call.
  virtual void finish_cases() = 0;

  // The readers in clinical/ share these.
  virtual AnnotationConverter& annotations() = 0;
  virtual HealthExport& health_export() = 0;
};

/// Puts a task's labels into the form in which cells are looked up, before any is read.
void index_asked_labels(AskedLabels& asked);

/// Returns whether the label file is, or holds, a table of a review queue's decisions.
bool names_reviews(ReadOptions options);
/// Calls `read` without such tables, and gives the reviewed fields their values. Errors: those of
/// `read` and of the tables.
Result<NoteFile> read_with_reviews(ReadOptions options,
                                   const std::function<Result<NoteFile>(const ReadOptions&)>& read);

}  // namespace hippocrypt::notes
