#pragma once
// Forecasts what a run will cost, without charging any privacy account.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "hippocrypt/config.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

class NoteSource;

/// Configures plan().
struct PlanOptions {
  /// Times a few real steps. Without them memory is estimated from the model's shape, and there is
  /// no forecast of the time.
  bool calibrate = true;
  /// Plans a run that will be started with RunOptions::first_use.
  bool first_use = false;
  /// The bandwidth to a blind server in Mbit/s, for one more row in the comparison of backends.
  double bandwidth_mbit = 0;
  /// The speed of that server as a multiple of this machine's, unless it can be measured.
  double server_speed = 10;
  /// Replaces the note files of these hospitals, by name.
  std::map<std::string, std::shared_ptr<NoteSource>> note_sources = {};
  /// Ends the wait for a site's blind server, with Errc::cancelled.
  std::stop_token stop = {};
  /// Plans a run that will be started with RunOptions::allow_overlap.
  bool allow_overlap = false;
};

/// Describes the expected cost of a run.
struct Plan {
  /// Describes one hospital's part.
  struct Hospital {
    std::string name;
    double epsilon_before = 0, epsilon_after = 0;  ///< of its account, without crashes
    double budget = 0;                             ///< may be infinite
    std::uint32_t rounds = 0;                      ///< that the budget allows
    std::vector<std::string> warnings;
    /// With shared noise, these hold if all other hospitals collude with the aggregator.
    std::optional<double> collusion_epsilon_before = {}, collusion_epsilon_after = {};
  };

  std::vector<Hospital> hospitals;
  std::vector<std::string> warnings;  ///< about settings that weaken a protection
  std::uint64_t peak_memory_bytes = 0;
  std::optional<double> seconds;  ///< of the whole run, if steps were timed
  std::string text;               ///< the full forecast, as `hippocrypt plan --verbose` prints it
  std::string json;               ///< the same as JSON
  std::string summary = {};       ///< its main points, as `hippocrypt plan` prints them
};

/// Plans a federation's file as simulate() runs it, one with a single hospital as train() does, and
/// a hospital's site file as join() does. Errors: invalid_config; those of reading the model and
/// the notes.
Result<Plan> plan(const Config& config, const PlanOptions& options = {});

}  // namespace hippocrypt
