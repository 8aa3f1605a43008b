#pragma once
// A whole federation in one process: the same actors, frames and files as a real one.

#include <filesystem>
#include <functional>
#include <optional>

#include "actors/run_folder.hpp"
#include "actors/run_setup.hpp"

namespace hippocrypt::actors {

struct SimulationOptions : RunSetup {
  std::filesystem::path runs = "runs";  ///< a new folder is made under it
  /// The folder of a run to go on with, of the same configuration; nothing: a new run.
  std::optional<std::filesystem::path> resume;
  /// For tests of crashes: what the aggregator and each hospital reach, by name. A hospital whose
  /// hook throws is started again from its files if `restart_hospitals` is set.
  std::function<void(const std::string& who, std::string_view point, std::uint64_t round)> on_point;
  bool restart_hospitals = false;
  /// Folder of the adapter that a new run begins from; empty: a fresh one.
  std::filesystem::path continues = {};
};

using SimulationResult = RunResult;

/// Runs the federation to its end. The run folder holds run.json, metrics.jsonl, global/ (the
/// adapter of the last rounds and of every tenth), aggregator/, hospitals/NAME/ and, at the end,
/// adapter/ in PEFT's layout. Errors: those of loading the model, io, cancelled (everything
/// committed until then is in the run folder), unavailable (no hospital could take part),
/// budget_exhausted (nobody's budget allows a single round), mismatch (`resume`: the run has ended,
/// or began with other settings).
Result<SimulationResult> simulate(const SimulationOptions& options);

}  // namespace hippocrypt::actors
