#pragma once
// What an aggregator keeps for its hospitals from run to run: sealed marks of where their privacy
// ledgers ended (federation/common/site_messages.hpp). It cannot read them.

#include <filesystem>
#include <mutex>

#include "base/bytes.hpp"
#include "base/sqlite/sqlite.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

/// For any number of threads, and for several aggregators with the same folder of runs.
class LedgerWitnesses {
 public:
  /// In the folder `runs`. Errors: io, malformed, unsupported (a newer version), unavailable.
  static Result<std::unique_ptr<LedgerWitnesses>> open(const std::filesystem::path& runs);

  /// The last that `party` (its certificate's name) has sent; empty where there is none. Errors:
  /// those of SqliteDatabase.
  Result<Bytes> of(const std::string& party);
  /// Survives a killed process. Errors: those of SqliteDatabase.
  Status keep(const std::string& party, ByteView sealed);

 private:
  explicit LedgerWitnesses(SqliteDatabase database) : database_{std::move(database)} {}
  std::mutex mutex_;
  SqliteDatabase database_;
};

}  // namespace hippocrypt::federation
