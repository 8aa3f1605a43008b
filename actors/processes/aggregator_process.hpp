#pragma once
// The aggregator of a real federation: one run, from its first hospital to the last.

#include <atomic>
#include <chrono>
#include <functional>
#include <optional>

#include "actors/run_folder.hpp"
#include "base/net/link/endpoints.hpp"
#include "federation/common/crash_point.hpp"
#include "federation/common/messages.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/report/metrics_event.hpp"

namespace hippocrypt::actors {

struct AggregatorProcessOptions {
  federation::FederationConfig config;
  net::ListenerOptions listen;          ///< who may come in is decided here
  std::filesystem::path certificates;   ///< folder of the hospitals'
  std::filesystem::path runs = "runs";  ///< where run folders are
  /// The run's name; empty: config.run.name. A name has one run: it begins the first time, and goes
  /// on until it has finished. Whoever is started again by itself begins nothing new, which
  /// hospitals would pay for.
  std::string run;
  /// The folder of a run to go on with, whatever its name. One that has finished hands out its
  /// adapter to hospitals that missed the end.
  std::optional<std::filesystem::path> resume;
  bool finishes = false;  ///< The resumed run ends after its last completed round.
  /// Folder of the adapter that a new run begins from; empty: a fresh one.
  std::filesystem::path continues;
  Status may_continue;  ///< Its error refuses that adapter, before a run is opened.
  const std::atomic<bool>* stop = nullptr;  ///< set it to end cleanly; outlives the call
  std::atomic<bool>* reload = nullptr;      ///< set it to read certificates and lists again
  /// How long hospitals that are away may take, after the last round, to fetch the final adapter.
  std::chrono::seconds farewell{300};
  /// All of these are called on the caller's thread.
  std::function<void(const federation::metrics::Event&)> on_event;  ///< lines of metrics.jsonl
  /// What a hospital reports of its budget, its signature checked.
  std::function<void(const federation::BudgetStatement&)> on_statement;
  std::function<Status(const std::filesystem::path&)> on_run_folder;
  std::function<void(std::uint16_t port)> on_listening;
  federation::CrashHook on_point;
  std::string offered_settings;  ///< the federation's file as hospitals may ask for it
  bool counts_first = false;     ///< that file plans a count before the training
};

/// Holds the run to its end. The run folder is as a simulation's, but for the hospitals' losses and
/// ledgers, which stay with them. Errors: those of load_members, of the model's shape, of
/// net::Listener and of open_run; invalid_config (the run of this name has finished, or began with
/// other settings); cancelled (stopped: every hospital was told, everything committed
/// is in the run folder), unavailable (the run cannot go on), budget_exhausted (because too many
/// hospitals have spent theirs).
Result<RunResult> run_aggregator(const AggregatorProcessOptions& options);

}  // namespace hippocrypt::actors
