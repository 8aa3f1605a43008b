#pragma once
// The section [evaluation].

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace hippocrypt::federation {

enum class ScoredSplit : std::uint8_t { heldout, all };
inline const char* to_string(ScoredSplit split) {
  return split == ScoredSplit::all ? "all" : "heldout";
}

/// Says where a run that counts patients takes their labels and facts from.
enum class CountSource : std::uint8_t { none, annotations, predictions };
inline const char* to_string(CountSource source) {
  if (source == CountSource::none) return "none";
  return source == CountSource::annotations ? "annotations" : "predictions";
}

/// Describes the training run that the same settings give without evaluation.count. Numbers of
/// patients are sums over all hospitals, and 0 if they are unknown.
struct PlannedTraining {
  double patients = 0;  ///< as privacy.patients allows
  double patients_to_learn = 0;
  double patients_to_learn_in_part = 0;
  double evaluation_noise = 0;  ///< of one step that costs as much as its evaluations; 0: none
  double epsilon = 0;           ///< of the count and that run together; 0: no account is charged
};

/// A count of patients is an evaluation with `only`, whose vector holds totals() and then
/// `entries`.
struct PatientCountConfig {
  CountSource source = CountSource::none;
  double epsilon = 1;
  std::vector<std::string> values = {};
  std::vector<std::string> entries = {};  ///< derived: `values`, `codes`, labels or kinds
  PlannedTraining training = {};          ///< derived, for annotations
  std::vector<std::string> codes = {};
  std::vector<std::string> code_limits = {};
  double code_threshold = 0;  ///< 0: the default of `extract`
  /// Each hospital names its own copies of these.
  std::filesystem::path terminology = {}, assertion = {};
  bool comes_first = false;  ///< A study counts by annotations before this training run.

  /// The totals are all patients and, for annotations, those that training can use.
  std::size_t totals() const { return source == CountSource::annotations ? 2 : 1; }
  std::size_t size() const { return totals() + entries.size(); }
};

struct EvaluationConfig {
  double epsilon = 0;          ///< of all evaluations of the run together; 0: there are none
  std::uint32_t every = 0;     ///< rounds; 0: only before and after training
  std::uint32_t patience = 0;  ///< evaluations without a gain that end the run; 0: none do
  double clip = 0;             ///< L2 bound on one unit's counts; 0: derived from the task
  bool only = false;           ///< the run trains nothing
  ScoredSplit split = ScoredSplit::heldout;
  double noise_multiplier = 0;  ///< of each evaluation; derived from epsilon
  PatientCountConfig counting = {};
  bool before = true;    ///< The adapter that training starts from is scored too.
  bool content = false;  ///< Written answers also get the F1 of the phrases that they copy.

  bool is_enabled() const { return epsilon > 0; }
  bool counts_patients() const { return counting.source != CountSource::none; }
  bool counts_annotations() const { return counting.source == CountSource::annotations; }
  /// Returns the setting that `epsilon` comes from.
  const char* epsilon_key() const {
    return counts_patients() ? "evaluation.count_epsilon" : "evaluation.epsilon";
  }
  /// Returns whether the adapter is scored that `done` of a run's `rounds` have trained.
  bool is_due(std::uint32_t done, std::uint32_t rounds) const {
    if (!is_enabled() || done == rounds) return is_enabled();
    return done == 0 ? before : every > 0 && done % every == 0;
  }
  /// Returns the number of evaluations in a run that does not stop early.
  std::uint32_t count(std::uint32_t rounds) const {
    if (!is_enabled()) return 0;
    return count_after(rounds) + (before && rounds > 0 ? 1 : 0);
  }
  /// Returns the number of those whose adapter may be the result.
  std::uint32_t count_after(std::uint32_t rounds) const {
    return 1 + (every > 0 && rounds > 0 ? (rounds - 1) / every : 0);
  }
};

}  // namespace hippocrypt::federation
