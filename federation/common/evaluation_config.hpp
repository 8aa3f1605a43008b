#pragma once
// The section [evaluation].

#include <cstddef>
#include <cstdint>

namespace hippocrypt::federation {

enum class ScoredSplit : std::uint8_t { heldout, all };
inline const char* to_string(ScoredSplit split) {
  return split == ScoredSplit::all ? "all" : "heldout";
}

struct EvaluationConfig {
  double epsilon = 0;          ///< of all evaluations of the run together; 0: there are none
  std::uint32_t every = 0;     ///< rounds; 0: only before and after training
  std::uint32_t patience = 0;  ///< evaluations without a gain that end the run; 0: none do
  double clip = 0;             ///< L2 bound on one unit's counts; 0: derived from the task
  bool only = false;           ///< the run trains nothing
  ScoredSplit split = ScoredSplit::heldout;
  double noise_multiplier = 0;  ///< of each evaluation; derived from epsilon

  bool is_enabled() const { return epsilon > 0; }
  /// Returns whether the adapter is scored that `done` of a run's `rounds` have trained.
  bool is_due(std::uint32_t done, std::uint32_t rounds) const {
    return is_enabled() && (done == 0 || done == rounds || (every > 0 && done % every == 0));
  }
  /// Returns the number of evaluations in a run that does not stop early.
  std::uint32_t count(std::uint32_t rounds) const {
    if (!is_enabled()) return 0;
    if (rounds == 0) return 1;
    return 2 + (every > 0 ? (rounds - 1) / every : 0);
  }
};

}  // namespace hippocrypt::federation
