#pragma once
// The training of one hospital by itself, from a configuration to an adapter: opens the model and
// an oracle, trains, keeps checkpoints, metrics and the record in a run folder.

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>

#include "actors/run_folder.hpp"
#include "federation/client/data/participants.hpp"
#include "federation/client/training/work_report.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/run_record.hpp"
#include "hippocrypt/events.hpp"
#include "privacy/dp_sgd/lot_stage.hpp"

namespace hippocrypt::app {

struct TrainOptions {
  federation::FederationConfig config;
  std::size_t hospital = 0;                     ///< which of config.hospitals
  std::filesystem::path runs = "runs";          ///< a new run's folder is made under it
  std::optional<std::filesystem::path> resume;  ///< the folder of the run to go on with
  /// Told of the run's folder once this process has claimed it; an error ends the run.
  std::function<Status(const std::filesystem::path&)> on_run_folder;
  std::string resume_command;      ///< how the user goes on, up to the run's name; for messages
  privacy::LotStageHook on_stage;  ///< for tests of crashes; empty in the product
  const std::atomic<bool>* stop = nullptr;  ///< set it to end cleanly; outlives the call
  /// Receives every event. From the RunStart on, they are also written to metrics.jsonl.
  std::function<void(const Event&)> on_event;
  federation::WorkListener on_work;
  federation::ChosenNotes* notes = nullptr;  ///< that the run consumes; null: it reads them
};

/// Runs to the end, from the start or from the newest checkpoint and the journal of private steps
/// after it, so that a killed run loses at most the lot that was under way. The run folder holds
/// run.json, metrics.jsonl, checkpoints/, hospitals/NAME/ and, at the end, adapter/ in PEFT's
/// layout. Errors: those of open_model, make_local_plan, OracleSession::create, LocalSite::create
/// and train_solo; mismatch (a resumed run with another configuration, model or data, or one that
/// has ended); tampered (a damaged checkpoint); cancelled and budget_exhausted (a checkpoint is
/// kept; the message says how to go on).
Result<actors::RunResult> train_hospital(const TrainOptions& options);

}  // namespace hippocrypt::app
