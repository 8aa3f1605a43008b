// Notes as the project's own JSON Lines.

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <unordered_map>
#include <unordered_set>

#include "base/file.hpp"
#include "task/notes/case_lines.hpp"
#include "task/notes/case_report.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/note_line.hpp"

namespace hippocrypt::notes {
namespace {

struct WrittenPatient {
  Split split;
  std::unordered_set<std::string_view> note_ids = {};
};
using WrittenPatients = std::unordered_map<std::string_view, WrittenPatient>;

/// Errors: malformed, mismatch, limit_exceeded, io.
Status append_note(const Note& note, const OriginMarks& origins, WrittenPatients& patients,
                   CaseLines& lines, std::size_t& bytes, AtomicFile& file) {
  if (!note.patient_id.empty()) {
    WrittenPatient& patient = patients.try_emplace(note.patient_id, note.split).first->second;
    if (patient.split != note.split)
      return Error{Errc::mismatch, "this note's patient is in both splits"};
    if (!patient.note_ids.insert(note.note_id).second)
      return Error{Errc::malformed, "this note's patient already has a note with the same id"};
  }
  HIPPOCRYPT_TRY(std::string line, lines.print(note));
  line = with_origin_marks(std::move(line), origins);
  bytes += line.size() + 1;
  if (line.size() > max_note_line_bytes || bytes > max_note_file_bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("a line may have at most {} bytes, and a file {}", max_note_line_bytes,
                             max_note_file_bytes)};
  }
  line.push_back('\n');
  return file.append(as_bytes(line));
}

Status write_lines(const std::filesystem::path& path, std::span<const Note> notes,
                   const OriginMarks& origins, const CaseReport& cases, Readers readers) {
  if (notes.empty()) return Error{Errc::malformed, path.string() + ": no notes to write"};
  const auto nameless = std::ranges::count(notes, "", &Note::patient_id);
  if (nameless > 0 && static_cast<std::size_t>(nameless) < notes.size()) {
    return Error{Errc::malformed, fmt::format("{}: {} notes have no patient, and others have",
                                              path.string(), nameless)};
  }
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path, readers));
  WrittenPatients patients;
  CaseLines lines{cases};
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < notes.size(); ++i) {
    const Status status = append_note(notes[i], origins, patients, lines, bytes, file);
    if (status) continue;
    if (status.error().code == Errc::io) return status;
    return status.error().with_detail(
        fmt::format("{}:{}: {}", path.string(), i + 1, status.error().detail));
  }
  return file.commit();
}

}  // namespace

Result<std::string> CaseLines::print(const Note& note) {
  HIPPOCRYPT_TRY(std::string line, print_note_line(note));
  auto written = nlohmann::ordered_json::object();
  if (cases_.case_field != "note" || !cases_.keys.empty()) written["by"] = cases_.case_field;
  if (note.case_id == outside_every_case) {
    written["id"] = note.case_id;
  } else if (!note.case_id.empty()) {
    written["id"] = note.case_id == note.patient_id
                        ? "patient"
                        : ids_.try_emplace(case_key(note), "note " + note.note_id).first->second;
  }
  if (!cases_.fields.empty()) written["fields"] = cases_.fields;
  if (note.is_uncoded) written["uncoded"] = true;
  if (written.empty()) return line;
  line.pop_back();
  return fmt::format(R"({},"{}":{}}})", line, written_case_field,
                     written.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

Status write_notes(const std::filesystem::path& path, std::span<const Note> notes,
                   const OriginMarks& origins, Readers readers) {
  return write_lines(path, notes, origins, {}, readers);
}

Status write_note_file(const std::filesystem::path& path, const NoteFile& file) {
  return write_lines(path, file.notes, file.report.origins, file.report.cases, Readers::owner);
}

}  // namespace hippocrypt::notes
