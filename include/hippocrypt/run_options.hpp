#pragma once
// RunOptions holds what the caller decides about a run besides its configuration.

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "hippocrypt/events.hpp"

namespace hippocrypt {

class GradientEngine;
class Metric;
class NoteSource;

namespace app {
class RunMonitor;
}

/// Configures simulate(), train() and join(). An option that a function does not support is
/// refused, not ignored.
struct RunOptions {
  /// The folder that holds run folders. join() uses the folder of the site file instead.
  std::filesystem::path runs = "runs";
  /// The name or folder of a stopped run to resume; empty starts a new run. join() resumes by
  /// itself, and takes this as the name of the only run that it may take part in.
  std::string resume = {};
  /// The run or adapter folder that a new run of simulate() starts from.
  std::string from_adapter = {};
  /// The hospital that train() trains, if the configuration names several.
  std::string hospital = {};
  /// States that these patients were never trained on. join() needs it once, to open the account.
  bool first_use = false;

  /// Receives every event, one at a time, and warnings also before the run has a folder. An
  /// exception stops the run and becomes its error.
  std::function<void(const Event&)> on_event = {};
  /// Decides whether a new run may spend a real privacy budget on a shipped toy model, after a
  /// Warning has said so. Without it the run proceeds.
  std::function<bool(const std::string& question)> confirm = {};
  /// Stops the run after the current step, with Errc::cancelled. The run can be resumed.
  std::stop_token stop = {};

  /// Replaces the note files of these hospitals, by name.
  std::map<std::string, std::shared_ptr<NoteSource>> note_sources = {};
  /// Are evaluated on each hospital's held-out notes once the run has finished: first with the
  /// adapter that it started from (round 0; for join(), the base model), then with the final one.
  std::vector<std::shared_ptr<Metric>> metrics = {};

  /// Connects the progress display of the hippocrypt program. Other callers leave it null.
  app::RunMonitor* monitor = nullptr;

  /// Computes the gradients and held-out losses of this process's hospitals, instead of the engine
  /// that the configuration names. Other measures use the built-in transformer.
  std::shared_ptr<GradientEngine> engine = {};

  /// Opens a new privacy account even if its notes overlap those of another. The overlap is
  /// recorded with both accounts, and their later privacy statements warn of it.
  bool allow_overlap = false;

  /// Runs although the base, the start or a model that touched the notes had no noise. The result
  /// is then not private. For join(), only the site file can allow that.
  bool allow_not_private = false;
  /// Charges steps without noise to a privacy account, after which no epsilon ever bounds it again.
  bool allow_infinite_account = false;
};

}  // namespace hippocrypt
