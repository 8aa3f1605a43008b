#pragma once
// What a user may say about how notes are read. Empty values leave the choice to the reader.

#include <array>
#include <string>
#include <vector>

namespace hippocrypt::notes {

/// Holds what a task publicly says about the labels that are read for it.
struct AskedLabels {
  std::vector<std::string> labels = {};  ///< a cell that holds one of them is not divided
  std::vector<std::string> fields = {};  ///< the columns, unless ReadOptions::label names others
  /// Is the default of ReadOptions::case_field where no label file gives the cases.
  std::string case_field = {};
  bool multi_label = false;  ///< some field may have several values, or none
  /// The task is older than cases, so that labels are read and joined as in release 0.2.
  bool is_by_note = false;
  /// The task writes answers, so a completion without a prompt must not be taken for its input.
  bool reads_inputs = false;
  /// A blank in these fields is unknown, because their task is older than the rule that it is none.
  std::vector<std::string> unknown_blanks = {};

  bool operator==(const AskedLabels&) const = default;
};

/// Says how inputs with their answers are read. The defaults read them as release 0.4 did.
struct PairReading {
  bool has_second_rules = false;  ///< as with task.reading = 2; see docs/reference/notes.md
  std::string input = {};  ///< composes the input of several columns; see base/placeholders.hpp
  /// The input columns on which a model was trained. They are preferred to the usual names.
  std::vector<std::string> trained_columns = {};

  bool operator==(const PairReading&) const = default;
};

struct ReadOptions {
  // Fields, as the file calls them. The fields of a folder are "folder1", "folder2" and so on, and
  // "file". The value "none" says that there is no such field. `patient` and `note` may be
  // "NOTES=TABLE", which also names the column of the label file.
  std::string text = {}, patient = {}, note = {}, split = {};
  std::string line = {};   ///< numbers the rows of a note that has several
  std::string label = {};  ///< holds a document's labels, or its spans

  /// A table that gives labels to patients or notes; `label` then names its column.
  std::string label_file = {};

  std::string patient_pattern = {};    ///< regular expression: the patient's part of the field
  std::string similar_ids = {};        ///< "same" or "different": 0004711 and 4711, a1 and A1
  std::string encoding = {};           ///< of files that are not UTF-8, as iconv names it
  std::string quotes = {};             ///< "doubled", "backslash" or "none": in a table's cells
  std::string markup = {};             ///< "convert" or "keep": RTF and HTML
  std::string sheet = {};              ///< of a workbook
  std::string heldout = {};            ///< "dev" or "test": the other one is left out
  std::string empty_annotations = {};  ///< "skip" or "keep": texts without any annotation
  std::string offsets = {};  ///< "exact", "inclusive", "tokens" or "tokens-inclusive": of spans
  std::string repeats = {};  ///< "first" or "join": different annotations of one text

  /// The kinds to keep: "Drug", "SpecificDisease=disease" or "*=disease". Empty: all.
  std::vector<std::string> kinds = {};
  /// What attributes of annotations mean: "Status:denied=absent", "Grade=ignore".
  std::vector<std::string> attributes = {};
  /// The names of numbered tags or classes, from 0, or the columns of multi-hot labels.
  std::vector<std::string> label_names = {};
  /// The kinds, assertions or labels that the notes are annotated for. Empty: all.
  std::vector<std::string> annotated = {};

  /// "note", "patient", or the columns that name a patient's case; empty: as the label file joins.
  std::string case_field = {};
  std::string date = {};                ///< the columns of the dates that `within` compares
  std::string within = {};              ///< a case takes the notes within so many days of its date
  std::string uncoded = {};             ///< "unknown" or "none": what a case without any code has
  std::vector<std::string> where = {};  ///< "COLUMN=VALUE": only such notes are read
  /// What means "unknown" in a field: "FIELD=VALUE", "FIELD=" for its blanks, or any field's VALUE.
  std::vector<std::string> not_recorded = {};
  std::string value_map = {};  ///< a table that gives the file's spellings the task's values
  /// Holds the answer that a decoder learns to write for `text`, or is a template of such fields.
  std::string answer = {};
  /// Further files with the same fields, whose notes are held out as the splits "dev" and "test".
  std::string validation_file = {}, test_file = {};
  AskedLabels asked = {};  ///< the caller sets it, never the user
  PairReading pairs = {};  ///< likewise

  /// False where no guarantee rests on the patient: doubts about it are then remarks, not errors.
  /// The caller sets it, never the user.
  bool needs_patients = true;
  /// Set by commands whose output joins back to their input: a text keeps its line ends and outer
  /// blanks, and a note without an ID is named by its row or its file.
  bool is_verbatim = false;
  std::vector<std::string> kept_fields = {};  ///< whose values go into Note::kept
  /// Gives the texts on which a stored run of 0.6.0 or earlier has trained. The caller sets it, to
  /// resume or score such a run, or to recognise its notes.
  bool is_of_earlier_run = false;
  /// "1" gives the first rules for health formats and annotations. Only such a run may have it, and
  /// accounts use it to recognise notes that were charged in that form.
  std::string rules = {};

  bool has_first_rules() const { return rules == "1"; }
  bool has_split_files() const { return !validation_file.empty() || !test_file.empty(); }

  bool operator==(const ReadOptions&) const = default;
};

/// These options name further files.
inline constexpr std::array file_options{&ReadOptions::label_file, &ReadOptions::value_map,
                                         &ReadOptions::validation_file, &ReadOptions::test_file};
inline constexpr std::array split_file_options{&ReadOptions::validation_file,
                                               &ReadOptions::test_file};

/// Returns options that read pairs as a new run will.
inline ReadOptions as_in_new_run(ReadOptions options) {
  options.pairs.has_second_rules = true;
  return options;
}

}  // namespace hippocrypt::notes
