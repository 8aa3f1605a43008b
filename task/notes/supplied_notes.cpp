#include "task/notes/supplied_notes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "task/notes/reading/gathering/null_markers.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

/// Returns the note as a table's row, with only the fields that it has.
Record record_of_supplied(hippocrypt::Note note) {
  Record record;
  const auto add = [&record](const char* name, std::string value) {
    record.names.emplace_back(name);
    record.values.push_back(std::move(value));
  };
  add("patient_id", std::move(note.patient_id));
  if (!note.note_id.empty()) add("note_id", std::move(note.note_id));
  if (note.heldout) add("split", *note.heldout ? "heldout" : "train");
  const bool has_prompt = !note.prompt.empty();
  if (has_prompt) add("prompt", std::move(note.prompt));
  add(has_prompt ? "completion" : "text", std::move(note.text));
  return record;
}

Status take_supplied(hippocrypt::Note note, std::size_t number, NoteSource& source) {
  if (after_spaces(note.patient_id).empty()) {
    return Error{Errc::malformed,
                 "patient_id is empty; the privacy guarantee needs the patient of every note"};
  }
  if (is_null_marker(note.patient_id, ValueKind::id)) {
    return Error{Errc::malformed,
                 "patient_id is a null marker such as NULL or nan; the privacy guarantee needs the "
                 "patient of every note"};
  }
  if (note.text.size() + note.prompt.size() > max_note_line_bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("the note has more than {} MiB; split it", max_note_line_bytes >> 20)};
  }
  Record record = record_of_supplied(std::move(note));
  std::size_t replaced = 0;
  for (std::string& value : record.values) {
    if (valid_utf8_prefix(value) == value.size()) continue;
    Utf8Text repaired = replace_invalid_utf8(value);
    replaced += repaired.replaced;
    value = std::move(repaired.text);
  }
  source.report.replaced_sequences += replaced;
  if (replaced > 0) ++source.report.invalid_utf8_lines;
  HIPPOCRYPT_TRY(const FieldChoice choice, source.catalogue.choose(record.names));
  return source.take(choice, record, number);
}

}  // namespace

Result<NoteFile> read_supplied_notes(std::vector<hippocrypt::Note> supplied,
                                     const std::string& name, ReadOptions options) {
  options.patient = "patient_id";
  NoteSource source{name, options};
  source.report.format = NoteFormat::supplied;
  source.report.lines = supplied.size();
  for (std::size_t i = 0; i < supplied.size(); ++i) {
    const Status taken = take_supplied(std::move(supplied[i]), i + 1, source);
    if (taken) continue;
    return taken.error().with_detail(
        fmt::format("{}, note {}: {}", name, i + 1, taken.error().detail));
  }
  return source.finish();
}

}  // namespace hippocrypt::notes
