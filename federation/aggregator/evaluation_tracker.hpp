#pragma once
// The aggregator's side of private evaluation. The updates of a round end in the counts for the
// adapter that the round began with, so a last round without training scores the final adapter.

#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "federation/aggregator/strategies/strategy.hpp"
#include "federation/evaluation/evaluation_result.hpp"

namespace hippocrypt::federation {

/// Keeps the summed counts and the best adapter. Like the coordinator, it has no clock and no I/O.
class EvaluationTracker {
 public:
  explicit EvaluationTracker(EvaluationResult planned) : result_{std::move(planned)} {}

  /// Removes the counts from the updates of a round that began with `global`. Returns the measure
  /// as a clause for people, or an empty text if none was due.
  std::string take_counts(Contributions& contributions, const std::vector<float>& global);
  /// Follows every round, also one whose sum was lost; `global` is the adapter that it leaves.
  void end_round(std::uint32_t round, const std::vector<float>& global);

  /// Returns whether evaluation.patience evaluations in a row have brought no gain.
  bool is_out_of_patience() const;
  const EvaluationResult& result() const { return result_; }
  /// Returns whether kept_adapter() is the result of a run that ends here: it is the final one, or
  /// a later one has scored worse. Otherwise the result is the last adapter, which has no score.
  bool has_result() const;
  const std::vector<float>& kept_adapter() const { return kept_; }
  /// If it has a result, puts that in the place of the last values and returns the scores.
  std::optional<EvaluationResult> choose(std::vector<float>& last) const;

  /// Returns its own state followed by the strategy's, so that both are stored at once.
  Bytes save(ByteView strategy_state) const;
  /// Returns the strategy's part of what save() gave. Errors: malformed, unsupported.
  Result<Bytes> restore(ByteView saved);
  /// Reads what save() gave, for a reader without the run's settings. Errors: the same.
  static Result<EvaluationTracker> read(ByteView saved);

 private:
  bool replaces_kept(const EvaluatedRound& evaluated) const;

  EvaluationResult result_;
  std::vector<float> kept_;
};

}  // namespace hippocrypt::federation
