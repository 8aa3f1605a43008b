#pragma once
// The runs that a model descends from. They leave the hospital with the model, so these structs
// may hold only public settings and figures that are derived from them: no count of patients, loss,
// time, path or fingerprint of notes.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "privacy/accounting/collusion.hpp"
#include "privacy/accounting/run_bound.hpp"

namespace hippocrypt::privacy {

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
  bool accounts_overlap = false;
  bool notes_declared_public = false;
  /// The other parties do not know these figures, so they enter no page and no model's epsilon.
  bool is_local = false;
  bool starts_from_notes = false;           ///< the run descends from a public run on its notes
  std::optional<Collusion> collusion = {};  ///< It accompanies `epsilon`.
  bool ids_in_doubt = false;  ///< Patients of the run's cohorts may be in others under other IDs.

  bool operator==(const StatedHospital&) const = default;
};

struct StatedRun {
  std::string run;
  std::string unit;    ///< "patient" or "note"
  std::string ledger;  ///< "dataset" or "run"
  double sampling_rate = 0;
  double noise_multiplier = 0;
  double delta = 0;
  /// Of this run alone. It bounds every hospital only if there is a `bound`.
  std::optional<double> planned_epsilon = {};
  std::vector<StatedHospital> hospitals = {};
  std::optional<RunBound> bound = {};       ///< earlier releases recorded none
  std::optional<Collusion> collusion = {};  ///< It accompanies `planned_epsilon`.
  /// It is derived from the weights that the run made, once another model depends on those.
  std::string id = {};
  std::vector<std::string> cohorts = {};  ///< that it has charged; empty: the first
  bool counts_taken_steps = false;  ///< Release 0.5.0 has cut `bound` when the run ended early.
  bool is_checkpoint = false;  ///< The weights are a state that was picked in place of its result.

  bool operator==(const StatedRun&) const = default;
  /// Returns whether its training, or any on a ledger that it charged, had no noise.
  bool lacks_noise() const;
};

/// Says how far the latest run of a history has come.
enum class RunProgress : std::uint8_t { finished, unfinished, untrained };

/// The default value describes weights that no run has touched.
struct ModelHistory {
  std::vector<StatedRun> runs;  ///< the oldest first
  /// The weights descend from some of which nothing is known, so that `runs` may be incomplete.
  bool has_unknown_origin = false;
  /// Names the runs on notes that were declared public, which cost no privacy.
  std::vector<std::string> public_runs = {};
  /// Holds the runs that trained nothing, whose scores are published with the model.
  std::vector<StatedRun> evaluations = {};
  /// Names the models without a statement whose outputs were used.
  std::vector<std::string> unknown_models = {};
  /// No file holds it, because only a finished run leaves a model with a statement.
  RunProgress progress = RunProgress::finished;

  bool operator==(const ModelHistory&) const = default;
  bool empty() const { return *this == ModelHistory{}; }

  /// Appends the run to `runs` or to `evaluations`.
  void add(StatedRun run);
  /// Adds the runs of weights that were trained on top of these, or are merged into them. An
  /// adapter repeats the runs of its base model, which then count once.
  void append(const ModelHistory& later);
  /// Adds the runs of another model whose outputs the result depends on. A run that both histories
  /// list counts once if it has an ID, and otherwise twice, since two runs can look the same.
  void depend_on(const ModelHistory& other);
  /// Returns a copy without the ledgers' figures, wherever a bound takes their place.
  ModelHistory without_ledgers() const;
  /// Returns the runs, followed by the evaluations.
  std::vector<const StatedRun*> charged() const;
  bool lacks_noise() const;
  /// Returns whether any run names its cohorts.
  bool has_cohorts() const;
  /// Returns whether a run or a ledger had shared noise. Local ledgers do not count.
  bool has_shared_noise() const;
};

}  // namespace hippocrypt::privacy
