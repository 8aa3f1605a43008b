#pragma once
// What the aggregator must not forget of a run, beside the global vectors in their files: SQLite.

#include <filesystem>
#include <optional>

#include "base/sqlite/sqlite.hpp"
#include "federation/aggregator/round_coordinator.hpp"
#include "federation/aggregator/run_store.hpp"
#include "federation/common/run_settings.hpp"

namespace hippocrypt::federation {

/// Every keep() is durable when it returns. Errors of all operations: those of base/sqlite and of
/// RunStore.
class RunJournal {
 public:
  /// The one in `run_folder`, made there if there is none. Errors also: mismatch, naming the first
  /// of `settings` that is not as it was when the run began; unsupported (a newer version).
  static Result<RunJournal> open(const std::filesystem::path& run_folder,
                                 const std::vector<Setting>& settings);

  static std::filesystem::path file_in(const std::filesystem::path& run_folder);
  /// Returns the settings with which the run began. Errors: those of journal_settings.
  static Result<std::vector<Setting>> settings_in(const std::filesystem::path& run_folder);

  /// Returns the summaries of the rounds from `first` to `last`, in order. It lacks the rounds that
  /// a release before 0.6.0 has closed.
  static Result<std::vector<RoundSummary>> summaries_in(const std::filesystem::path& run_folder,
                                                        std::uint32_t first, std::uint32_t last);

  /// Returns the number of committed rounds, without reading the vector.
  Result<std::uint32_t> closed_rounds();

  /// Where the run stands; nothing before its start was kept. Errors also: malformed.
  Result<std::optional<SavedRun>> load();

  /// Stores the summary, then the vector in its file, and then commits the round. Every tenth of
  /// the older vectors is kept.
  Status keep(const PersistGlobal& effect);
  Status keep(const PersistAttempt& effect);
  Status keep(const PersistEntry& effect);

 private:
  RunJournal(SqliteDatabase database, RunStore store)
      : database_{std::move(database)}, store_{std::move(store)} {}

  SqliteDatabase database_;
  RunStore store_;
};

}  // namespace hippocrypt::federation
