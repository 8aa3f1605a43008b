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
  const char* value_name = "";  ///< in help; empty where there are `choices`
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
      {.key = "label",
       .value_name = "COLUMN",
       .help = "Column that holds labels or spans; several are fields, which FIELD=COLUMN names",
       .word = &Options::label,
       .joins_with_commas = true},
      {"label_file", "FILE",
       "Table that gives labels to patients, cases or notes; label names its columns",
       &Options::label_file},
      {.key = "case",
       .value_name = "COLUMN",
       .help = "What has labels: note, patient, or the ID of a stay or tumour, also as NOTES=TABLE",
       .word = &Options::case_field,
       .joins_with_commas = true},
      {"within", "DAYS",
       "Days around a label row's date from which it takes notes, or BEFORE,AFTER",
       &Options::within},
      {"date", "COLUMN", "Date column for within, or NOTES=TABLE; add :dmy or :mdy for the order",
       &Options::date},
      {.key = "where",
       .value_name = "COLUMN=VALUE",
       .help = "Condition that chooses notes, such as note_type=pathology",
       .list = &Options::where},
      {.key = "uncoded",
       .help = "Whether a blank answer, or a case without labels, is not known yet (unknown) or "
               "means that "
               "nothing applies (none)",
       .word = &Options::uncoded,
       .choices = {"unknown", "none"}},
      {.key = "not_recorded",
       .value_name = "FIELD=VALUE",
       .help =
           "Value that means that a field was not recorded, such as t=88, or grade= for its blanks",
       .list = &Options::not_recorded,
       .splits_at_commas = true},
      {"value_map", "FILE",
       "Table that gives your spellings the task's values; if it is missing, one is proposed",
       &Options::value_map},
      {"patient_pattern", "REGEX", "Regular expression that finds the patient ID within its field",
       &Options::patient_pattern},
      {.key = "similar_ids",
       .help = "Whether IDs that differ only in leading zeros, case or spaces are the same patient",
       .word = &Options::similar_ids,
       .choices = {"same", "different"}},
      {"encoding", "NAME",
       "Encoding of files that are not UTF-8, such as windows-1252 for Excel's Western CSV",
       &Options::encoding},
      {.key = "quotes",
       .help = "How a table writes a quotation mark inside a cell",
       .word = &Options::quotes,
       .choices = {"doubled", "backslash", "none"}},
      {.key = "markup",
       .help = "Whether RTF and HTML in inputs are converted to plain text, which is the default",
       .word = &Options::markup,
       .choices = {"convert", "keep"}},
      {"sheet", "NAME", "Sheet of an Excel workbook that holds the notes", &Options::sheet},
      {.key = "heldout",
       .help = "Which part is held out if the notes have both dev and test; the other is left out",
       .word = &Options::heldout,
       .choices = {"dev", "test"}},
      {.key = "empty_annotations",
       .help = "Whether texts without any annotation are skipped, kept as having no facts, or left "
               "plain "
               "for a list of terms",
       .word = &Options::empty_annotations,
       .choices = {"skip", "keep", "plain"}},
      {.key = "offsets",
       .help = "How spans count: in characters or tokens, with an exclusive or inclusive end",
       .word = &Options::offsets,
       .choices = {"exact", "inclusive", "tokens", "tokens-inclusive"}},
      {.key = "repeats",
       .help = "Whether a text with different annotations keeps the first ones, or joins all",
       .word = &Options::repeats,
       .choices = {"first", "join"}},
      {.key = "kinds",
       .value_name = "KIND",
       .help = "Kind of annotation to keep, such as Drug; OLD=NEW renames or merges kinds",
       .list = &Options::kinds},
      {.key = "attributes",
       .value_name = "RULE",
       .help = "Meaning of an annotation's attribute, such as Status:denied=absent or Grade=ignore",
       .list = &Options::attributes},
      {.key = "label_names",
       .value_name = "NAMES",
       .help = "Names of numbered tags or classes from 0, such as O,B-Drug,I-Drug, or multi-hot "
               "columns",
       .list = &Options::label_names},
      {.key = "annotated",
       .value_name = "NAME",
       .help = "Kind, assertion or label that the notes are annotated for; others are not taught "
               "or scored",
       .list = &Options::annotated,
       .splits_at_commas = true},
  };
  return rows;
}

}  // namespace hippocrypt::notes
