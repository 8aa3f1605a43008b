#pragma once
// The ReadOptions that a user may set. Flags, the `notes` table of a configuration, its schema and
// its reference all come from these rows. Using them does not require linking the readers.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "task/notes/read_options.hpp"

namespace hippocrypt::notes {

/// Describes one option, which is either a `word` or a `list`.
struct OptionRow {
  const char* key;
  const char* value_name;  ///< in help; empty where there are `choices`
  const char* help;
  std::string ReadOptions::*word = nullptr;
  std::vector<std::string> choices = {};  ///< empty: any text
  std::vector<std::string> ReadOptions::*list = nullptr;
  bool splits_at_commas = false;   ///< one flag may give several values of the list
  bool joins_with_commas = false;  ///< the word is a list, so its flag may be repeated

  /// Returns the flag without its dashes: "similar-ids", and "kind" for the list "kinds".
  std::string flag() const {
    std::string name{key};
    if (list != nullptr && name.ends_with('s')) name.pop_back();
    std::replace(name.begin(), name.end(), '_', '-');
    return name;
  }
};

inline const std::vector<OptionRow>& option_rows() {
  using Options = ReadOptions;
  static const std::vector<OptionRow> rows{
      {"text", "COLUMN", "Column or field that holds the note text", &Options::text},
      {"answer", "COLUMN",
       "Column or field that holds the answer to write for the text, or several, as in "
       "'{diagnosis}; {plan}'",
       &Options::answer},
      {"patient", "COLUMN",
       "Column with the patient ID, or NOTES=TABLE with a label file; in a folder: folder1, "
       "folder2, ... or file",
       &Options::patient},
      {"note", "COLUMN", "Column or field that holds the note ID", &Options::note},
      {"split", "COLUMN", "Column or field that holds the split, such as train or heldout",
       &Options::split},
      {"validation_file", "FILE", "File with further notes, which are held out as the split dev",
       &Options::validation_file},
      {"test_file", "FILE", "File with further notes, which are held out as the split test",
       &Options::test_file},
      {"line", "COLUMN", "Column that numbers the rows of a note that has several", &Options::line},
      {"label",
       "COLUMN",
       "Column that holds labels or spans; several are fields, which FIELD=COLUMN names",
       &Options::label,
       {},
       nullptr,
       false,
       true},
      {"label_file", "FILE",
       "Table that gives labels to patients, cases or notes; label names its columns",
       &Options::label_file},
      {"case",
       "COLUMN",
       "What has labels: note, patient, or the ID of a stay or tumour, also as NOTES=TABLE",
       &Options::case_field,
       {},
       nullptr,
       false,
       true},
      {"within", "DAYS",
       "Days around a label row's date from which it takes notes, or BEFORE,AFTER",
       &Options::within},
      {"date", "COLUMN", "Date column for within, or NOTES=TABLE; add :dmy or :mdy for the order",
       &Options::date},
      {"where",
       "COLUMN=VALUE",
       "Condition that chooses notes, such as note_type=pathology",
       nullptr,
       {},
       &Options::where},
      {"uncoded",
       "",
       "Whether a blank answer, or a case without labels, is not known yet (unknown) or means that "
       "nothing applies (none)",
       &Options::uncoded,
       {"unknown", "none"}},
      {"not_recorded",
       "FIELD=VALUE",
       "Value that means that a field was not recorded, such as t=88, or grade= for its blanks",
       nullptr,
       {},
       &Options::not_recorded,
       true},
      {"value_map", "FILE",
       "Table that gives your spellings the task's values; if it is missing, one is proposed",
       &Options::value_map},
      {"patient_pattern", "REGEX", "Regular expression that finds the patient ID within its field",
       &Options::patient_pattern},
      {"similar_ids",
       "",
       "Whether IDs that differ only in leading zeros, case or spaces are the same patient",
       &Options::similar_ids,
       {"same", "different"}},
      {"encoding", "NAME",
       "Encoding of files that are not UTF-8, such as windows-1252 for Excel's Western CSV",
       &Options::encoding},
      {"quotes",
       "",
       "How a table writes a quotation mark inside a cell",
       &Options::quotes,
       {"doubled", "backslash", "none"}},
      {"markup",
       "",
       "Whether RTF and HTML in inputs are converted to plain text, which is the default",
       &Options::markup,
       {"convert", "keep"}},
      {"sheet", "NAME", "Sheet of an Excel workbook that holds the notes", &Options::sheet},
      {"heldout",
       "",
       "Which part is held out if the notes have both dev and test; the other is left out",
       &Options::heldout,
       {"dev", "test"}},
      {"empty_annotations",
       "",
       "Whether texts without any annotation are skipped, kept as having no facts, or left plain "
       "for a list of terms",
       &Options::empty_annotations,
       {"skip", "keep", "plain"}},
      {"offsets",
       "",
       "How spans count: in characters or tokens, with an exclusive or inclusive end",
       &Options::offsets,
       {"exact", "inclusive", "tokens", "tokens-inclusive"}},
      {"repeats",
       "",
       "Whether a text with different annotations keeps the first ones, or joins all",
       &Options::repeats,
       {"first", "join"}},
      {"rules",
       "",
       "Version of the reading rules, 2 by default; 1 is only for runs of earlier releases",
       &Options::rules,
       {"1", "2"}},
      {"kinds",
       "KIND",
       "Kind of annotation to keep, such as Drug; OLD=NEW renames or merges kinds",
       nullptr,
       {},
       &Options::kinds},
      {"attributes",
       "RULE",
       "Meaning of an annotation's attribute, such as Status:denied=absent or Grade=ignore",
       nullptr,
       {},
       &Options::attributes},
      {"label_names",
       "NAMES",
       "Names of numbered tags or classes from 0, such as O,B-Drug,I-Drug, or multi-hot columns",
       nullptr,
       {},
       &Options::label_names},
      {"annotated",
       "NAME",
       "Kind, assertion or label that the notes are annotated for; others are not taught or scored",
       nullptr,
       {},
       &Options::annotated,
       true},
  };
  return rows;
}

}  // namespace hippocrypt::notes
