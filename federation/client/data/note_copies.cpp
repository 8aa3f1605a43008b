#include "federation/client/data/note_copies.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/folder_entries.hpp"
#include "federation/client/data/withdrawn_rows.hpp"
#include "federation/common/hospital_files.hpp"
#include "federation/common/upload_marks.hpp"
#include "task/notes/note_file.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::federation {
namespace {

std::vector<std::filesystem::path> files_with_patients(const HospitalConfig& hospital) {
  std::vector<std::filesystem::path> files = note_files_of(hospital);
  if (!hospital.note_fields.label_file.empty()) files.emplace_back(hospital.note_fields.label_file);
  return files;
}

/// A rewrite that was killed leaves a part of the copy under a temporary name.
Status remove_unfinished_rewrites(const std::filesystem::path& copy) {
  for (const auto& file : folder_entries(copy.parent_path())) {
    if (file.string().starts_with(copy.string() + ".tmp.")) HIPPOCRYPT_TRY_VOID(remove_file(file));
  }
  return {};
}

/// Returns whether the readers find a withdrawn patient, or nothing if they find no patient IDs.
std::optional<bool> holds_withdrawn_notes(const std::filesystem::path& file,
                                          notes::ReadOptions options,
                                          const WithdrawnPatients& withdrawn) {
  for (const auto further_file : notes::file_options) (options.*further_file).clear();
  options.within = options.date = options.case_field = "";
  options.label = options.split = "none";
  options.patient.resize(std::min(options.patient.find('='), options.patient.size()));
  if (notes::is_switched_off(options.patient)) options.patient.clear();
  options.where.clear();
  options.asked = {};
  options.needs_patients = false;
  // Only IDs are sought, and an upload that no run has read has no known encoding.
  if (options.encoding.empty()) options.encoding = "windows-1252";
  const auto read = notes::read_notes(file, options);
  if (!read || !read->report.has_patients) return std::nullopt;
  return std::ranges::any_of(read->notes, [&withdrawn](const notes::Note& note) {
    return withdrawn.has_id(note.patient_id);
  });
}

}  // namespace

bool is_note_copy(const std::filesystem::path& file) {
  if (file.parent_path().filename() == note_copies_folder) return file.extension() == ".jsonl";
  return file.has_filename() && is_there(upload_mark_of(file));
}

std::vector<std::filesystem::path> note_copies_of(const HospitalConfig& hospital) {
  std::vector<std::filesystem::path> files = files_with_patients(hospital);
  std::erase_if(files, std::not_fn(is_note_copy));
  return files;
}

Result<CopyChange> erase_from_copy(const std::filesystem::path& file,
                                   const notes::ReadOptions& reading,
                                   const WithdrawnPatients& withdrawn) {
  if (withdrawn.empty() || !is_there(file)) return CopyChange::none;
  // Otherwise a run that begins could put back the rows that `withdraw` has just removed.
  HIPPOCRYPT_TRY(const FileLock lock, FileLock::take(file.parent_path() / ".lock"));
  HIPPOCRYPT_TRY_VOID(remove_unfinished_rewrites(file));
  HIPPOCRYPT_TRY(const WithdrawnRows rows, find_withdrawn_rows(file, reading, withdrawn));
  if (!rows.lines.empty()) HIPPOCRYPT_TRY_VOID(remove_rows(file, rows));
  const CopyChange change = rows.lines.empty() ? CopyChange::none : CopyChange::rows_removed;
  if (!is_there(upload_mark_of(file))) return change;
  const std::optional<bool> holds_them = holds_withdrawn_notes(file, reading, withdrawn);
  if (!holds_them) return rows.has_patient_field ? change : CopyChange::not_searched;
  if (!*holds_them) return change;
  HIPPOCRYPT_TRY_VOID(remove_file(file));
  HIPPOCRYPT_TRY_VOID(remove_file(upload_mark_of(file)));
  return CopyChange::deleted;
}

Status check_uploads_exist(const HospitalConfig& hospital) {
  for (const std::filesystem::path& file : files_with_patients(hospital)) {
    if (is_missing_upload(file))
      return Error{Errc::not_found, file.string() + " does not exist; " + missing_upload_advice};
  }
  return {};
}

}  // namespace hippocrypt::federation
