#include "federation/client/evaluation/patient_counter.hpp"

#include <algorithm>
#include <cmath>

#include "clinical/classification/label_task.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "task/config/counted_value.hpp"

namespace hippocrypt::federation {

PatientCounter::PatientCounter(const FederationConfig& config, CodeOf code_of)
    : config_{config}, code_of_{std::move(code_of)} {
  const PatientCountConfig& counting = config.evaluation.counting;
  heeds_assertions_ =
      !counting.codes.empty() || !config.task.assertions.empty() || !counting.assertion.empty();
  for (std::size_t i = 0; i < counting.entries.size(); ++i) {
    const auto [kind, value] = task::counted_value(counting.entries[i]);
    if (!counting.codes.empty()) {
      for (const std::string_view code : task::counted_codes(value))
        entries_.emplace(std::pair{kind, code}, i);
    } else if (!counting.values.empty()) {
      entries_.emplace(std::pair{kind, notes::same_value_key(value)}, i);
    } else {
      entries_.emplace(std::pair{counting.entries[i], ""}, i);
    }
  }
}

void PatientCounter::add_entries_of(const notes::Mention& fact, Entries& found) const {
  const bool has_codes = !config_.evaluation.counting.codes.empty();
  const std::string value = has_codes ? code_of_(fact) : notes::same_value_key(fact.value), any;
  const auto add = [&](const std::string& kind) {
    for (const auto& key : {std::pair{kind, value}, std::pair{kind, any}}) {
      for (auto [at, end] = entries_.equal_range(key); at != end; ++at) found.insert(at->second);
    }
  };
  add(fact.kind);
  if (heeds_assertions_ && !task::is_patients_own(fact.kind)) return;
  if (heeds_assertions_) add(std::string{task::bare_kind(fact.kind)});
  add(any);
}

/// Only the entries are scaled down, so that the totals stay exact.
std::vector<float> PatientCounter::bounded_counts(const Entries& found) const {
  const PatientCountConfig& counting = config_.evaluation.counting;
  std::vector<float> counts(counting.size());
  counts.at(0) = 1;
  const double most = entries_within_clip(config_.evaluation);
  for (const std::size_t entry : found) {
    counts.at(counting.totals() + entry) =
        static_cast<float>(std::sqrt(std::min(1.0, most / static_cast<double>(found.size()))));
  }
  return counts;
}

std::vector<float> PatientCounter::of_annotations(std::span<const notes::Note> unit) const {
  task::TaskConfig asked = config_.task;
  // Annotations keep all their prefixes, also those that the task does not teach.
  if (heeds_assertions_) asked.assertions = task::names_of_assertions(~0U);
  Entries found;
  bool is_usable = false;
  for (const notes::Note& note : unit) {
    if (!task::task_of(asked).has_answer(note, asked)) continue;
    // In a tiny file, one note can move all notes of another patient into the training split.
    is_usable =
        is_usable || note.split == notes::Split::train || config_.privacy.unit == PrivacyUnit::note;
    if (!asked.labels.empty()) {
      const auto labels = task::labels_of(note, asked).known;
      found.insert(labels.begin(), labels.end());
    } else if (const auto known = task::facts_of(note, asked)) {
      for (const notes::Mention& fact : known->facts) add_entries_of(fact, found);
    }
  }
  std::vector<float> counts = bounded_counts(found);
  counts.at(1) = is_usable ? 1 : 0;
  return counts;
}

std::vector<float> PatientCounter::of_predictions(std::span<const task::Prediction> unit,
                                                  double threshold) const {
  Entries found;
  for (const task::Prediction& prediction : unit) {
    for (const notes::Mention& one : prediction.mentions) {
      if (one.confidence >= threshold) add_entries_of(one, found);
    }
    if (prediction.probabilities.empty()) continue;
    const auto labels =
        task::chosen_labels(prediction.probabilities, config_.task, prediction.label_threshold);
    found.insert(labels.begin(), labels.end());
  }
  return bounded_counts(found);
}

}  // namespace hippocrypt::federation
