#pragma once
// Pairs the facts that notes have with those that a model or a table gives them.

#include <atomic>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "clinical/extraction/fact_outcome.hpp"
#include "task/prediction.hpp"
#include "task/scoring/prediction_table.hpp"

namespace hippocrypt::task {

struct KnownNote {
  std::size_t note = 0, patient = 0;
  std::string_view document;  ///< points into the note
  NoteFacts reference;
};

struct KnownFacts {
  std::span<const notes::Note> source;  ///< KnownNote::note counts in it
  std::vector<KnownNote> notes;
  std::size_t patients = 0;
  std::set<std::string> kinds;         ///< of the facts that remain
  std::set<std::string> scored_kinds;  ///< predictions of others are left out; empty: all
  std::size_t unusable = 0;            ///< notes without a JSON object of facts
  std::size_t outside = 0;             ///< facts whose kinds the task lacks
  bool scores_any_prefix = false;      ///< of the scored kinds
};

/// `notes` must outlive the result. Errors: invalid_config (no note has facts of the task).
Result<KnownFacts> known_facts(std::span<const notes::Note> notes, const TaskConfig& task);

/// Returns one prediction for each known note, and warns of offsets that mark another text. Errors:
/// malformed.
Result<Predictions> facts_in_table(const PredictionTable& table, const KnownFacts& known,
                                   ProgressListener& progress);

/// Facts with a confidence below `threshold` count only in FactOutcome::by_threshold.
FactOutcome score_facts(const KnownFacts& known, const Predictions& answers, double threshold);

}  // namespace hippocrypt::task
