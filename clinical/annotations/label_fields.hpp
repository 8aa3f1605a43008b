#pragma once
// Fields and cells that hold a document's spans or labels, as doccano, spaCy, Prodigy, Label
// Studio's JSON-MIN and our own files write them.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clinical/annotations/attribute_meanings.hpp"
#include "hippocrypt/result.hpp"
#include "task/notes/case_value.hpp"
#include "task/notes/note_report.hpp"
#include "task/notes/read_options.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/json_fields.hpp"
#include "task/notes/reading/marks.hpp"

namespace hippocrypt::notes {

class NoteSource;

inline constexpr Finding unusable_labels{
    "unusable_labels", "labels ignored, as they are neither short words, numbers nor spans"};
inline constexpr Finding multi_hot_labels{
    "multi_hot_labels",
    "lists of 0 and 1 read as multi-hot labels (--label-name names the classes)", false, true};
inline constexpr Finding label_pairs{
    "label_pairs", "lists [0, 1] read as two classes, and not as multi-hot labels"};

/// Returns the field that is not null and has the first of these names, which are as `simplified`
/// leaves them and have spaces between them.
const JsonField* first_field(std::span<const JsonField> fields, std::string_view names);
/// Returns the value of a field, and an empty text if there is none.
std::string_view value_named(const std::vector<JsonField>& fields, std::string_view name);
/// Returns the members of a list or an object, or else the value itself.
std::vector<JsonField> entries_of(const JsonField& field);
/// Returns a cell as a list or an object, if it is one in JSON or as Python or NumPy print it.
JsonField parsed_cell(JsonField cell);
/// NumPy prints only the ends of a long list. Errors: malformed.
Status refuse_shortened(const JsonField& cell);
/// Returns the entries of a list, also of one in a cell, or the words of a cell.
std::vector<std::string> words_in(const JsonField& field);
/// Returns ReadOptions::label_names, in which an entry may hold several with commas.
std::vector<std::string> label_names_of(const ReadOptions& options);

/// Adds what a field beside a span may say about it, at any depth. With `is_foreign`, the field
/// may be about something else, and only names of known attributes count.
void add_span_field(Mark& mention, const JsonField& field, const AttributeMeanings& meanings,
                    bool is_foreign = false);
/// spaCy lists the extensions of spans apart, with their offsets. Other lists of attributes do not
/// say in a known way to which span they belong, so they are not understood.
void add_detached_attributes(const JsonField& field, const AttributeMeanings& meanings,
                             Marks& marks);
/// Adds a mention for each kind of one span. With `is_row`, the fields are those of a whole record.
/// Returns false if they are no span. Errors: limit_exceeded.
Result<bool> read_span(std::span<const JsonField> fields, const AttributeMeanings& meanings,
                       Marks& marks, bool is_row = false);
/// Adds the mentions of triples [start, end, kind] or of objects with offsets, in a list, in groups
/// or in columns. Returns false if there are none. Errors: malformed (an entry is no span).
Result<bool> read_spans(const JsonField& field, const AttributeMeanings& meanings, Marks& marks);

/// Adds the spans or the labels of a cell, which answers `question`. Errors: those of read_spans.
Status read_label_cell(std::string_view cell, Marks& marks, NoteSource& source,
                       const std::string& question = "label");
/// Returns a word, a number, a list of them, or the keys of an object whose values are 1 or true.
/// Returns nothing for a blank cell, or for other values, which `report` counts. The task's labels
/// for this cell begin with `prefix`.
std::optional<std::vector<std::string>> labels_in_cell(std::string_view cell,
                                                       const ReadOptions& options,
                                                       NoteFileReport& report,
                                                       const std::string& prefix = {});
/// Returns whether the column of a class says yes or no, and counts cells that say something else.
std::optional<bool> class_in_cell(std::string_view cell, NoteFileReport& report);

/// Without a task, a cell such as "Lung, upper lobe" waits for this call, which decides for each
/// field whether its commas separate labels.
void settle_commas(std::span<CaseLabels> cases, NoteFileReport& report);

/// Returns whether ReadOptions::not_recorded lists this value. An empty `field` is the only one.
bool is_not_recorded(const ReadOptions& options, std::string_view field, std::string_view value);

}  // namespace hippocrypt::notes
