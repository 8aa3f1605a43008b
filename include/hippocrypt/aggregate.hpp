#pragma once
// Runs the aggregator of a real federation in a program of one's own, with its strategies.

#include <chrono>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>

#include "hippocrypt/config.hpp"
#include "hippocrypt/events.hpp"
#include "hippocrypt/result.hpp"
#include "hippocrypt/run.hpp"

namespace hippocrypt {

/// Configures aggregate().
struct AggregateOptions {
  /// The run's name; empty: run.name. A name stands for one run, which resumes until it finishes.
  std::string name = {};
  /// The name or folder of a run to resume instead. A finished one serves its adapter again.
  std::string resume = {};
  /// The run or adapter folder that a new run starts from.
  std::string from_adapter = {};
  /// How long absent hospitals may take to fetch the final adapter.
  std::chrono::seconds farewell{300};

  /// Receives every event on the calling thread. An exception stops the run and becomes its error.
  std::function<void(const Event&)> on_event = {};
  /// Receives the port once hospitals can connect.
  std::function<void(std::uint16_t port)> on_listening = {};
  /// Tells the hospitals and ends the call with Errc::cancelled. The run can be resumed.
  std::stop_token stop = {};
  /// Admits a hospital that uses a model without noise, which makes the result not private.
  bool allow_not_private = false;
};

/// Does what hippocrypt-aggregator does, and returns when the run has ended. `site` is the
/// aggregator's site file. Hospitals and blind servers need no code of a registered strategy.
/// Errors: invalid_config; cancelled; unavailable; budget_exhausted (too many hospitals); io.
Result<Run> aggregate(const Config& site, const AggregateOptions& options = {});

}  // namespace hippocrypt
