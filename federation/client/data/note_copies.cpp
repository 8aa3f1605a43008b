#include "federation/client/data/note_copies.hpp"

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <ranges>

#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/folder_entries.hpp"
#include "task/notes/reading/field_names.hpp"

namespace hippocrypt::federation {
namespace {

/// Returns the field that the option names, on either side of "NOTES=TABLE", or else the one that
/// the reader prefers.
std::optional<std::size_t> place_of_patient(std::span<const std::string> names,
                                            std::string_view option) {
  for (const auto given : std::views::split(option, '=')) {
    if (const auto place = notes::place_of_field(names, std::string_view{given})) return place;
  }
  const auto best = std::ranges::min_element(names, {}, notes::rank_id_name);
  if (best == names.end() || !notes::rank_id_name(*best).names_patient()) return std::nullopt;
  return best - names.begin();
}

/// Returns the row's patient ID, or an empty text.
std::string patient_of_row(const std::string& line, std::string_view option) {
  const auto row = nlohmann::json::parse(line, nullptr, false);
  if (!row.is_object()) return {};
  std::vector<std::string> names;
  for (const auto& field : row.items()) names.push_back(field.key());
  const auto place = place_of_patient(names, option);
  if (!place) return {};
  const nlohmann::json& id = row.at(names[*place]);
  return id.is_string() ? id.get<std::string>() : id.dump();
}

/// A rewrite that was killed leaves a part of the copy under a temporary name.
Status remove_unfinished_rewrites(const std::filesystem::path& copy) {
  for (const auto& file : folder_entries(copy.parent_path())) {
    if (file.string().starts_with(copy.string() + ".tmp.")) HIPPOCRYPT_TRY_VOID(remove_file(file));
  }
  return {};
}

}  // namespace

bool is_note_copy(const std::filesystem::path& file) {
  return file.parent_path().filename() == note_copies_folder && file.extension() == ".jsonl";
}

std::vector<std::filesystem::path> note_copies_of(const HospitalConfig& hospital) {
  std::vector<std::filesystem::path> files = hospital.deal.pool;
  files.push_back(hospital.notes);
  for (const auto option : notes::file_options) files.emplace_back(hospital.note_fields.*option);
  std::erase_if(files, std::not_fn(is_note_copy));
  return files;
}

Result<bool> erase_from_copy(const std::filesystem::path& file, const std::string& patient_option,
                             const WithdrawnPatients& withdrawn) {
  if (withdrawn.empty() || !is_there(file)) return false;
  // Otherwise a run that begins could put back the rows that `withdraw` has just removed.
  HIPPOCRYPT_TRY(const FileLock lock, FileLock::take(file.parent_path() / ".lock"));
  HIPPOCRYPT_TRY_VOID(remove_unfinished_rewrites(file));
  std::ifstream rows{file, std::ios::binary};
  HIPPOCRYPT_TRY(AtomicFile kept, AtomicFile::create(file, Readers::owner));
  bool has_erased = false;
  for (std::string line; std::getline(rows, line);) {
    if (withdrawn.has_id(patient_of_row(line, patient_option))) {
      has_erased = true;
    } else {
      HIPPOCRYPT_TRY_VOID(kept.append(as_bytes(line += '\n')));
    }
  }
  if (!rows.eof()) return Error{Errc::io, file.string() + " cannot be read; check its permissions"};
  if (has_erased) HIPPOCRYPT_TRY_VOID(kept.commit());
  return has_erased;
}

}  // namespace hippocrypt::federation
