#pragma once
// Pairs the facts that notes have with those that a model or a table gives them.

#include <atomic>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "app/inference/extraction/fact_finder.hpp"
#include "app/inference/extraction/fact_outcome.hpp"
#include "app/inference/scoring/prediction_table.hpp"
#include "notes/task_example.hpp"

namespace hippocrypt::app {

struct KnownNote {
  std::size_t note = 0, patient = 0;
  std::string_view document;  ///< points into the note
  notes::NoteFacts reference;
};

struct KnownFacts {
  std::vector<KnownNote> notes;
  std::size_t patients = 0;
  std::set<std::string> kinds;         ///< of the facts that remain
  std::set<std::string> scored_kinds;  ///< predictions of others are left out; empty: all
  std::size_t unusable = 0;            ///< notes without a JSON object of facts
  std::size_t outside = 0;             ///< facts whose kinds the task lacks
};

/// `notes` must outlive the result. Errors: invalid_config (no note has facts of the task).
Result<KnownFacts> known_facts(std::span<const notes::Note> notes, const notes::Task& task);

/// Returns one answer for each known note. A task without a window stands for a model without a
/// record: it is asked for the known kinds, and a prompt of another form is put to it as it is.
/// `window`, unless it is 0, replaces the task's. Errors: those of extraction_task and FactFinder.
Result<std::vector<FactAnswer>> predict_facts(ModelSession& session,
                                              std::span<const notes::Note> notes,
                                              const KnownFacts& known, FactFinder::Options options,
                                              ProgressListener& progress,
                                              const std::atomic<bool>& stop,
                                              std::uint32_t window = 0);

/// Returns the same from a table, and warns of offsets that mark another text. Errors: malformed.
Result<std::vector<FactAnswer>> facts_in_table(const PredictionTable& table,
                                               const KnownFacts& known, ProgressListener& progress);

/// Facts with a confidence below `threshold` count only in FactOutcome::by_threshold.
FactOutcome score_facts(const KnownFacts& known, const std::vector<FactAnswer>& answers,
                        double threshold);

}  // namespace hippocrypt::app
