#include "federation/plan/reservation.hpp"

#include <algorithm>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::federation {
namespace {

// The plan is a ledger of its own. The round of its rows holds ReservedRun::rows_before.
constexpr const char *plan_file = "plan.sqlite", *lock_file = "lock", *name_file = "run";

std::filesystem::path reservations_folder(const std::filesystem::path& home) {
  return home / "reservations";
}

/// Joins the rows of equal steps, so that a plan stays small.
std::vector<privacy::LedgerEntry> joined_entries(const ReservedRun& planned) {
  std::vector<privacy::LedgerEntry> joined;
  for (const privacy::LedgerEntry& entry : planned.entries) {
    if (!joined.empty() && joined.back().mechanism == entry.mechanism &&
        joined.back().noise_multiplier == entry.noise_multiplier) {
      joined.back().steps += entry.steps;
    } else {
      joined.emplace_back(entry).round = planned.rows_before;
    }
  }
  return joined;
}

Result<ReservedRun> read_reservation(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(const auto plan, privacy::Ledger::open_to_read(folder / plan_file));
  ReservedRun reserved;
  if (const auto name = read_text_file(folder / name_file, privacy::max_ledger_text_bytes))
    reserved.run = *name;
  for (const privacy::LedgerRow& row : plan.rows()) {
    reserved.rows_before = row.entry.round;
    reserved.entries.push_back(row.entry);
  }
  return reserved;
}

}  // namespace

Result<FileLock> Reservation::lock_all(const std::filesystem::path& home) {
  HIPPOCRYPT_TRY_VOID(create_private_folder(home));
  return FileLock::take(reservations_folder(home) / ".lock");
}

Result<std::vector<ReservedRun>> Reservation::of_account(const std::filesystem::path& home,
                                                         const std::string& hospital) {
  std::vector<ReservedRun> all;
  for (const auto& folder : folder_entries(reservations_folder(home) / hospital)) {
    if (!FileLock::is_held(folder / lock_file)) {
      std::error_code ignored;
      std::filesystem::remove_all(folder, ignored);
      continue;
    }
    HIPPOCRYPT_TRY(all.emplace_back(), read_reservation(folder));
  }
  return all;
}

Result<std::unique_ptr<Reservation>> Reservation::make(const std::filesystem::path& home,
                                                       const std::string& hospital,
                                                       const ReservedRun& planned) {
  std::filesystem::path folder;
  for (std::size_t number = 1; folder.empty() || is_there(folder); ++number)
    folder = reservations_folder(home) / hospital / std::to_string(number);
  HIPPOCRYPT_TRY(FileLock lock, FileLock::take(folder / lock_file));
  HIPPOCRYPT_TRY(auto plan, privacy::Ledger::open(folder / plan_file));
  HIPPOCRYPT_TRY_VOID(plan.charge_all(joined_entries(planned)));
  return std::unique_ptr<Reservation>{new Reservation{std::move(folder), std::move(lock)}};
}

Reservation::~Reservation() {
  // Nobody may read the folder while it goes.
  const auto all = FileLock::take(folder_.parent_path().parent_path() / ".lock");
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

Status Reservation::name_run(const std::string& run) const {
  return write_file_atomically(folder_ / name_file, as_bytes(run));
}

std::vector<privacy::LedgerRow> with_reserved_charges(std::vector<privacy::LedgerRow> rows,
                                                      std::span<const ReservedRun> reserved) {
  std::erase_if(rows, [reserved](const privacy::LedgerRow& row) {
    return privacy::spends_budget(row.entry) &&
           std::ranges::any_of(reserved, [&row](const ReservedRun& one) {
             return row.id > one.rows_before && row.entry.run == one.run;
           });
  });
  for (const ReservedRun& one : reserved) {
    for (const privacy::LedgerEntry& entry : one.entries) rows.push_back({.entry = entry});
  }
  return rows;
}

}  // namespace hippocrypt::federation
