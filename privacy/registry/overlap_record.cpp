#include "privacy/registry/overlap_record.hpp"

#include <algorithm>
#include <set>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::privacy {
namespace {

std::filesystem::path overlap_folder(const std::filesystem::path& home, const std::string& hospital,
                                     const char* kind) {
  return home / "overlaps" / hospital / kind;
}

Status record_names(const std::filesystem::path& folder, const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (!is_there(folder / name)) HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / name, {}));
  }
  return {};
}

}  // namespace

bool has_ids_in_doubt(const KnownOverlaps& known, const std::vector<std::string>& cohorts) {
  return std::ranges::find_first_of(cohorts, known.doubtful_cohorts) != cohorts.end();
}

Status record_overlaps(const std::filesystem::path& home, const std::string& hospital,
                       const KnownOverlaps& overlaps) {
  HIPPOCRYPT_TRY_VOID(record_names(overlap_folder(home, hospital, "accounts"), overlaps.accounts));
  HIPPOCRYPT_TRY_VOID(
      record_names(overlap_folder(home, hospital, "internal"), overlaps.internal_runs));
  HIPPOCRYPT_TRY_VOID(
      record_names(overlap_folder(home, hospital, "doubts"), overlaps.doubtful_cohorts));
  return record_names(overlap_folder(home, hospital, "public"), overlaps.public_runs);
}

KnownOverlaps known_overlaps(const std::filesystem::path& home, const std::string& hospital) {
  const auto own = read_tags(tags_file(home, hospital));
  const auto overlaps = [&](const std::string& other) {
    if (is_there(overlap_folder(home, other, "accounts") / hospital)) return true;
    const auto tags = read_tags(tags_file(home, other));
    return own && tags && common_notes(*own, *tags) > 0;
  };
  std::set<std::string> accounts;
  for (const auto& file : folder_entries(overlap_folder(home, hospital, "accounts")))
    accounts.insert(file.filename().string());
  for (const std::string& other : account_names(home)) {
    if (other != hospital && overlaps(other)) accounts.insert(other);
  }
  KnownOverlaps known{{accounts.begin(), accounts.end()}};
  for (const auto& file : folder_entries(overlap_folder(home, hospital, "public")))
    known.public_runs.push_back(file.filename().string());
  for (const auto& file : folder_entries(overlap_folder(home, hospital, "internal")))
    known.internal_runs.push_back(file.filename().string());
  for (const auto& file : folder_entries(overlap_folder(home, hospital, "doubts")))
    known.doubtful_cohorts.push_back(file.filename().string());
  return known;
}

LedgerOwner owner_of_ledger(const std::filesystem::path& ledger_file) {
  std::error_code ignored;
  const auto account = std::filesystem::weakly_canonical(ledger_file, ignored).parent_path();
  return {account.parent_path().parent_path(), account.filename().string()};
}

KnownOverlaps known_overlaps_of_ledger(const std::filesystem::path& ledger_file) {
  const LedgerOwner owner = owner_of_ledger(ledger_file);
  return known_overlaps(owner.home, owner.hospital);
}

}  // namespace hippocrypt::privacy
