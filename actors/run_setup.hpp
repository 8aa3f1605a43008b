#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <optional>

#include "base/random.hpp"
#include "federation/client/hospital_resources.hpp"
#include "federation/report/metrics_event.hpp"

namespace hippocrypt::actors {

/// Holds the options that `simulate`, `train` and `join` have in common.
struct RunSetup {
  static inline const std::atomic<bool> never{false};

  federation::FederationConfig config;
  federation::HospitalResources resources;
  std::optional<bool> is_capped;           ///< whether privacy.patients leaves anybody out
  RandomFactory random;                    ///< keys, noise and lots; empty: the operating system's
  const std::atomic<bool>* stop = &never;  ///< set it to end cleanly; outlives the run
  /// Receives every event on the caller's thread. From the RunStart on, metrics.jsonl has them too.
  std::function<void(const Event&)> on_event = [](const Event&) {};
  /// Receives the run's folder once it is claimed, before anything is drawn. An error ends the run.
  std::function<Status(const std::filesystem::path&)> on_run_folder;

  /// Tells a notice that metrics.jsonl does not keep.
  void note(const Notice& notice, const std::string& source = {}) const {
    on_event(federation::metrics::event_of(notice, source));
  }
};

}  // namespace hippocrypt::actors
