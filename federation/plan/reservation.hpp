#pragma once
// The charges that a running run still plans. Other runs on the same account must leave room for
// them. A reservation is a folder in reservations/HOSPITAL of the ledger home, and counts only as
// long as its process holds the lock in it, so that a crash leaves none behind.

#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/file_lock.hpp"
#include "privacy/ledger/ledger_entry.hpp"

namespace hippocrypt::federation {

/// Describes the reservation of another process.
struct ReservedRun {
  std::string run;                            ///< is empty until the run has its folder
  std::uint64_t rows_before = 0;              ///< counts the ledger's rows when it was made
  std::vector<privacy::LedgerEntry> entries;  ///< all that it planned then
};

class Reservation {
 public:
  /// Whoever checks the reservations and adds one holds this lock meanwhile. Errors: io.
  static Result<FileLock> lock_all(const std::filesystem::path& home);
  /// Returns the reservations that count, and deletes the others. Errors: those of
  /// Ledger::open_to_read.
  static Result<std::vector<ReservedRun>> of_account(const std::filesystem::path& home,
                                                     const std::string& hospital);
  /// Errors: io, those of Ledger::open and Ledger::charge_all.
  static Result<std::unique_ptr<Reservation>> make(const std::filesystem::path& home,
                                                   const std::string& hospital,
                                                   const ReservedRun& planned);
  ~Reservation();
  Reservation(const Reservation&) = delete;
  Reservation& operator=(const Reservation&) = delete;

  /// Says under which name the run charges, before its first charge. Errors: io.
  Status name_run(const std::string& run) const;

 private:
  Reservation(std::filesystem::path folder, FileLock lock)
      : folder_{std::move(folder)}, lock_{std::move(lock)} {}

  std::filesystem::path folder_;
  FileLock lock_;
};

/// Returns the ledger's rows as they will be when the reserved runs have ended.
std::vector<privacy::LedgerRow> with_reserved_charges(std::vector<privacy::LedgerRow> rows,
                                                      std::span<const ReservedRun> reserved);

}  // namespace hippocrypt::federation
