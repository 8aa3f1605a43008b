#include "privacy/registry/withdrawal_record.hpp"

#include <algorithm>
#include <set>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/registry/account_list.hpp"
#include "privacy/registry/hospital_account.hpp"

namespace hippocrypt::privacy {
namespace {

std::filesystem::path withdrawn_folder(const std::filesystem::path& home) {
  return home / "withdrawn";
}

std::filesystem::path stamp_file(const std::filesystem::path& home) {
  return withdrawn_folder(home) / "stamp";
}

bool has_account(const std::filesystem::path& home, const std::string& hospital) {
  return !hospital.empty() && is_there(HospitalAccount::ledger_file(home, hospital));
}

std::filesystem::path ledger_of_withdrawals(const std::filesystem::path& home,
                                            const std::string& hospital) {
  return has_account(home, hospital) ? HospitalAccount::ledger_file(home, hospital)
                                     : ledger_without_account(home);
}

/// Unlike the tags of notes, these must not be deleted when they are damaged.
Result<KeyedTags> tags_in(const std::filesystem::path& file) {
  if (!is_there(file)) return KeyedTags{};
  auto tags = read_tags(file);
  if (tags) return std::move(tags->certain);
  if (tags.error().code != Errc::malformed) return tags.error();
  return Error{Errc::malformed, file.string() + " is damaged; restore it from a backup"};
}

KeyedTags joined_tags(KeyedTags first, const KeyedTags& second) {
  first.insert(first.end(), second.begin(), second.end());
  settle_tags(first);
  return first;
}

/// Returns the IDs that release 0.4.0 kept for one account, or for all names without one.
Result<KeyedTags> undated_ids(const std::filesystem::path& home, const std::string& account) {
  KeyedTags undated;
  for (const auto& file : folder_entries(withdrawn_folder(home))) {
    const std::string name = file.stem().string();
    const std::string owner = has_account(home, name) ? name : "";
    if (file.extension() != ".tags" || owner != account) continue;
    HIPPOCRYPT_TRY(const KeyedTags ids, tags_in(file));
    undated = joined_tags(std::move(undated), ids);
  }
  return undated;
}

Result<KeyedTags> stored_ids(const std::filesystem::path& home, const std::string& account) {
  HIPPOCRYPT_TRY(KeyedTags undated, undated_ids(home, account));
  const auto file = ledger_of_withdrawals(home, account);
  if (!is_there(file)) return undated;
  HIPPOCRYPT_TRY(const Ledger ledger, Ledger::open_to_read(file));
  return joined_tags(std::move(undated), withdrawn_ids(ledger.rows()));
}

}  // namespace

std::filesystem::path ledger_without_account(const std::filesystem::path& home) {
  return withdrawn_folder(home) / "ledger.sqlite";
}

bool may_have_withdrawals(const std::filesystem::path& home) {
  return is_there(withdrawn_folder(home));
}

Result<KeyedTags> withdrawn_from_account(const std::filesystem::path& home,
                                         const std::string& hospital) {
  if (!has_account(home, hospital)) return KeyedTags{};
  return stored_ids(home, hospital);
}

Result<KeyedTags> withdrawn_without_account(const std::filesystem::path& home) {
  return stored_ids(home, {});
}

Result<KeyedTags> withdrawn_anywhere(const std::filesystem::path& home) {
  HIPPOCRYPT_TRY(KeyedTags all, withdrawn_without_account(home));
  for (const std::string& account : account_names(home)) {
    HIPPOCRYPT_TRY(const KeyedTags own, stored_ids(home, account));
    all = joined_tags(std::move(all), own);
  }
  return all;
}

Result<WithdrawalHistory> withdrawal_history(const std::filesystem::path& home,
                                             const std::string& hospital) {
  const auto file = ledger_of_withdrawals(home, hospital);
  if (!is_there(file)) return withdrawal_history(home, hospital, {});
  HIPPOCRYPT_TRY(const Ledger ledger, Ledger::open_to_read(file));
  return withdrawal_history(home, hospital, ledger.rows());
}

Result<WithdrawalHistory> withdrawal_history(const std::filesystem::path& home,
                                             const std::string& hospital,
                                             std::span<const LedgerRow> rows) {
  HIPPOCRYPT_TRY(KeyedTags undated, undated_ids(home, hospital));
  const KeyedTags dated = withdrawn_ids(rows);
  std::erase_if(undated, [&dated](std::uint64_t id) { return has_tag(dated, id); });
  return WithdrawalHistory{withdrawal_times(rows), undated.size()};
}

Status record_withdrawn_ids(const std::filesystem::path& home, RegistryFile& registry,
                            const WithdrawalStamp& stamp, std::span<const KeyedTags> patients) {
  HIPPOCRYPT_TRY_VOID(create_private_folder(withdrawn_folder(home)));
  HIPPOCRYPT_TRY(Ledger ledger, Ledger::open(ledger_of_withdrawals(home, stamp.hospital)));
  const auto append = [&]() -> Status {
    HIPPOCRYPT_TRY_VOID(ledger.refresh());
    const KeyedTags recorded = withdrawn_ids(ledger.rows());
    std::set<std::uint64_t> known{recorded.begin(), recorded.end()};
    std::vector<LedgerEntry> entries;
    for (KeyedTags ids : patients) {
      std::erase_if(ids, [&known](std::uint64_t id) { return !known.insert(id).second; });
      std::ranges::move(withdrawal_entries(ledger.rows(), stamp, ids), std::back_inserter(entries));
    }
    HIPPOCRYPT_TRY_VOID(ledger.charge_all(entries));
    const std::string next_stamp = to_hex(sha256(as_bytes(withdrawal_stamp(home))));
    return write_file_atomically(stamp_file(home), as_bytes(next_stamp));
  };
  // A run that is enrolling its patients holds the same lock.
  HIPPOCRYPT_TRY_VOID(registry.database.in_transaction(append));
  if (!has_account(home, stamp.hospital) || ledger.rows().empty()) return {};
  return registry.note_head(
      {registry.id, stamp.hospital, ledger.rows().size(), ledger.head_hash()});
}

std::string withdrawal_stamp(const std::filesystem::path& home) {
  const auto stamp = read_text_file(stamp_file(home), 1U << 10);
  return stamp ? *stamp : "";
}

}  // namespace hippocrypt::privacy
