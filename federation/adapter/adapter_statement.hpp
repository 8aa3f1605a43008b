#pragma once
// The privacy statement in an adapter's folder. It leaves the hospital with the adapter, so these
// structs may hold only public settings and figures that are derived from them: no count of
// patients, loss, time, path or fingerprint of notes.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

inline constexpr const char* adapter_statement_file = "privacy_statement.json";
/// Holds, in the folder of a run with adapter.start, the adapter that it began with.
inline constexpr const char* start_folder = "start";

/// What one hospital's ledger said when a run ended.
struct StatedHospital {
  std::string name;
  std::optional<double> epsilon = {};  ///< of the whole ledger; nothing: unknown, or infinite
  double delta = 0;                    ///< including batches that overflow
  std::string relation = {};           ///< "add_remove" or "replace_one"; empty: unknown
  std::uint64_t steps = 0;             ///< of this run
  std::optional<std::uint64_t> earlier_steps = {};  ///< of other runs; nothing: unknown
  bool no_noise = false;                            ///< in any row of the ledger
  bool seeded = false;                              ///< likewise
  bool bypassed_account = false;  ///< `ledger = "run"` on notes that carry an account's mark

  bool operator==(const StatedHospital&) const = default;
};

struct StatedRun {
  std::string run;
  std::string unit;    ///< "patient" or "note"
  std::string ledger;  ///< "dataset" or "run"
  double sampling_rate = 0;
  double noise_multiplier = 0;
  double delta = 0;
  /// What the settings give for all rounds of this run alone, for adding or removing one unit.
  std::optional<double> planned_epsilon = {};
  std::vector<StatedHospital> hospitals = {};

  bool operator==(const StatedRun&) const = default;
};

/// The default value is the statement of weights that no run has touched.
struct AdapterStatement {
  std::vector<StatedRun> runs;  ///< the oldest first
  /// The weights descend from some of which nothing is known, so that `runs` may be incomplete.
  bool has_unknown_origin = false;
  /// Names the runs on notes that were declared public, which cost no privacy.
  std::vector<std::string> public_runs = {};

  /// Adds the runs of weights that were trained on top of these, or are merged into them. An
  /// adapter repeats the runs of its base model, which then count once.
  void append(const AdapterStatement& later);
};

/// The statement as the file holds it. `weights_hash` binds it to one adapter; it may be empty.
std::string statement_file_text(const AdapterStatement& statement,
                                const std::string& weights_hash = {});

/// Writes the statement into a folder, and binds it to the adapter that is already there, if there
/// is one. Errors: io.
Status write_statement(const AdapterStatement& statement, const std::filesystem::path& folder);

/// Returns the statement of an adapter. The origin is unknown if the folder has none, or one that
/// was written for other weights. Errors: io, malformed, unsupported (a newer version).
Result<AdapterStatement> read_statement(const std::filesystem::path& adapter);

/// Returns the statement that `merge` has left in a model's folder. Any other model is taken to be
/// public. Errors: those of read_statement.
Result<AdapterStatement> read_model_statement(const std::filesystem::path& model);

/// A run keeps the statement of the adapter that it begins from, which may be gone when the run
/// ends. `adapter` is empty for a fresh one. Errors: those of read_statement.
Status keep_origin(const std::filesystem::path& run_folder, const std::filesystem::path& adapter);
/// Returns the statement of the run's adapter.start, which is empty without one. Errors: those of
/// read_statement.
Result<AdapterStatement> read_start_statement(const std::filesystem::path& run_folder);
/// Includes adapter.start. The origin is unknown if the run has kept none. Errors: those of
/// read_statement.
Result<AdapterStatement> read_origin(const std::filesystem::path& run_folder);

}  // namespace hippocrypt::federation
