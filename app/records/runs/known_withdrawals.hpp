#pragma once
// A file that quotes notes must not outlive a withdrawal that came while it was being prepared.

#include <filesystem>
#include <string>

#include "base/file.hpp"

namespace hippocrypt::app {

/// Remembers which withdrawals a ledger home had at one moment.
class KnownWithdrawals {
 public:
  /// Belongs to no home, so no withdrawal concerns it.
  KnownWithdrawals() = default;
  /// Looks at the home of the run. Call it before reading the notes or the withdrawals.
  explicit KnownWithdrawals(const std::filesystem::path& run_folder);

  /// Writes the file, unless somebody has withdrawn since. Errors: stale (that), io.
  Status write_quotations(const std::filesystem::path& file, ByteView bytes, Readers readers) const;

 private:
  bool is_current() const;

  std::filesystem::path home_;
  std::string stamp_;
};

}  // namespace hippocrypt::app
