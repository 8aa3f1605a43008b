#pragma once
// What a run's private evaluation has released. It goes to every party and leaves with the adapter,
// so it holds only public settings and sums with noise.

#include <optional>
#include <string>
#include <vector>

#include "federation/common/federation_config.hpp"
#include "task/config/estimate.hpp"

namespace hippocrypt::federation {

struct EvaluatedRound {
  std::uint32_t round = 0;             ///< that had trained the adapter; 0: the run's start
  std::vector<std::string> hospitals;  ///< that are in the sum
  std::uint32_t scored_by = 0;         ///< how many of them have added counts; at least 1
  std::vector<double> counts;

  bool has_hospitals_of(const EvaluatedRound& other) const {
    return hospitals == other.hospitals && scored_by == other.scored_by;
  }
};

/// Holds the part that only the aggregator knows.
struct EvaluationHistory {
  std::vector<EvaluatedRound> rounds = {};
  std::uint32_t rounds_trained = 0;
  std::uint32_t kept_round = 0;  ///< whose adapter is the run's result
};

/// Holds a score as it is published. One whose interval covers more than half of the scale is
/// withheld, and has no estimate.
struct PublishedScore {
  std::string name;
  std::optional<task::Estimate> estimate;
};

struct PublishedField {
  std::string name;
  PublishedScore own;   ///< its accuracy or micro F1
  PublishedScore part;  ///< its part of the mean F1, which is withheld whenever `own` is
};

struct EvaluationResult {
  EvaluationConfig settings;
  task::CountLayout layout;
  std::string unit;
  double delta = 0;
  std::uint32_t rounds_planned = 0;
  EvaluationHistory history = {};
  std::size_t hospitals_planned = 0;  ///< stored only with a count of patients
  bool starts_untrained = false;      ///< Beating such a head does not show that training helped.
  /// Says that ROUGE-L compares the whole items of references that are codes, lists or JSON.
  bool scores_items = false;

  /// Returns the result of a run that has not begun.
  static EvaluationResult of(const FederationConfig& config);

  /// Returns how many counts a hospital sends.
  std::size_t size() const {
    return settings.counts_patients() ? settings.counting.size() : layout.size();
  }
  /// These two are not for a count of patients, and not for output. The result points into
  /// `evaluated`.
  task::NoisyCounts counts_of(const EvaluatedRound& evaluated) const;
  task::Estimate measure_of(const EvaluatedRound& evaluated) const;
  /// Every output takes its scores from these three. The first begins with the task's measure.
  std::vector<PublishedScore> scores_of(const EvaluatedRound& evaluated) const;
  std::vector<PublishedScore> label_scores_of(const EvaluatedRound& evaluated) const;
  std::vector<PublishedField> fields_of(const EvaluatedRound& evaluated) const;
  /// Returns a text such as "60.2 % (58.1 to 62.4)", or "hidden by noise".
  std::string score_text(const PublishedScore& score) const;
  /// Returns null if no hospital has scored that round's adapter.
  const EvaluatedRound* find(std::uint32_t round) const;
  const EvaluatedRound* before() const { return settings.only ? nullptr : find(0); }
  const EvaluatedRound* after() const { return find(history.kept_round); }
  bool has_stopped_early() const { return history.rounds_trained < rounds_planned; }

  /// Returns "before training", "after round 8" or "of the adapter".
  std::string time_of(const EvaluatedRound& evaluated) const;
  /// Returns a clause such as "strict F1 after round 8: 60.2 % (58.1 to 62.4) at 3 hospitals".
  std::string line_of(const EvaluatedRound& evaluated) const;
  /// Says in whole sentences whether training has helped, and which round was kept.
  std::string verdict() const;
};

}  // namespace hippocrypt::federation
