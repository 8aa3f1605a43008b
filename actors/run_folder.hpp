#pragma once
// The folder that a run leaves, whoever keeps it: a simulation, an aggregator, or a hospital of a
// real federation for itself.

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/heldout_size.hpp"
#include "base/file_lock.hpp"
#include "federation/aggregator/run_journal.hpp"
#include "federation/common/run_record.hpp"

namespace hippocrypt::actors {

struct RunResult {
  std::filesystem::path run_folder;
  federation::RunRecord record;
  HeldoutSizes heldout = {};  ///< of the hospitals that worked in this process
};

/// A run under way: nobody else holds it meanwhile.
struct OpenRun {
  FileLock claim;
  RunResult result;
  std::shared_ptr<federation::RunJournal> journal;
};

/// A new run under `runs`, or the one to go on with, which must have begun with these settings;
/// where it is refused nothing of it has changed. Errors: those of create_run_folder,
/// load_run_record, claim_run and RunJournal::open; mismatch (it has ended, unless it
/// `may_have_ended`).
Result<OpenRun> open_run(const federation::FederationConfig& config,
                         const std::vector<federation::Setting>& settings,
                         const std::filesystem::path& runs,
                         const std::optional<std::filesystem::path>& resume,
                         bool may_have_ended = false);

/// The journal stores a round before the observer hears of it, and a stop or a crash can come in
/// between. This adds such rounds to the record and the metrics, while no aggregator is running. If
/// the journal cannot be read, nothing changes, and the next aggregator reports the error.
void catch_up_with_journal(OpenRun& run);

/// Returns the summary of a round of `train`, whose record has one hospital.
federation::RoundSummary round_alone(const federation::RunRecord& record, std::uint32_t round,
                                     double seconds = 0);

/// Returns those of the record's rounds that a killed process has kept, but not reported.
std::vector<federation::RoundSummary> missing_rounds(const std::filesystem::path& run_folder,
                                                     const federation::RunRecord& record);
/// Appends them to the metrics.
void add_missing_rounds(const std::filesystem::path& run_folder,
                        const federation::RunRecord& record);

/// Keeps the statement of the adapter that the run begins from (empty: a fresh one), unless the run
/// has already begun. Errors: those of RunJournal::load and federation::keep_origin.
Status keep_origin_of(const OpenRun& run, const std::filesystem::path& continues);

}  // namespace hippocrypt::actors
