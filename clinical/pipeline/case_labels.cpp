#include "clinical/pipeline/case_labels.hpp"

#include <algorithm>
#include <map>

#include "clinical/classification/cases.hpp"
#include "clinical/classification/label_task.hpp"
#include "task/config/label_fields.hpp"

namespace hippocrypt::app {
namespace {

/// Takes the notes of one patient.
task::Predictions predictions_by_case(const task::TaskConfig& task,
                                      std::span<const NoteResult> results) {
  task::Predictions cases;
  std::map<std::string_view, task::Predictions> named;
  for (const NoteResult& one : results)
    (one.note->case_id.empty() ? cases : named[one.note->case_id]).push_back(one);
  for (const auto& [id, own] : named) cases.push_back(combine_notes(task, own, true));
  return cases;
}

}  // namespace

void choose_labels(const task::TaskConfig& task, NoteResult& result) {
  for (const task::LabelField& field : label_fields(task)) {
    const auto probabilities = field.of(result.probabilities);
    const auto chosen = task::chosen_labels(result, field);
    for (std::size_t i = 0; i < probabilities.size(); ++i) {
      const bool is_chosen = std::ranges::binary_search(chosen, i);
      if (!is_chosen && !field.multi_label) continue;
      if (!is_chosen && 1 - probabilities[i] >= result.confidence) continue;
      const double certainty = as_in_table(is_chosen ? probabilities[i] : 1 - probabilities[i]);
      if (is_chosen && !task::is_no_value(task.labels[field.first + i]))
        result.labels.push_back({task.labels[field.first + i], certainty});
      result.confidence = std::min(result.confidence, certainty);
    }
  }
  for (const task::WindowLabels& window : result.by_window) {
    auto& labels = result.window_labels.emplace_back();
    for (const std::size_t i :
         task::chosen_labels(window.probabilities, task, result.label_threshold))
      if (!task::is_no_value(task.labels[i]))
        labels.push_back({task.labels[i], as_in_table(window.probabilities[i])});
  }
}

NoteResult combine_results(const task::TaskConfig& task, std::span<const NoteResult> results,
                           bool are_one_case) {
  const task::Predictions parts = are_one_case ? task::Predictions(results.begin(), results.end())
                                               : predictions_by_case(task, results);
  NoteResult all{combine_notes(task, parts, are_one_case), results.front().note};
  for (const NoteResult& result : results) all.case_notes.push_back(result.note);
  choose_labels(task, all);
  return all;
}

Result<std::vector<NoteResult>> classify_groups(const Pipeline& pipeline,
                                                std::span<const NoteList> groups, bool are_cases,
                                                ProgressListener& progress) {
  NoteList all;
  for (const NoteList& own : groups) all.insert(all.end(), own.begin(), own.end());
  GroupProgress by_group{progress, groups.size(), all.size()};
  HIPPOCRYPT_TRY(const auto of_notes, pipeline.run(all, by_group));
  std::vector<NoteResult> results;
  results.reserve(groups.size());
  std::span rest{of_notes};
  for (const NoteList& own : groups) {
    results.push_back(combine_results(pipeline.task(), rest.first(own.size()), are_cases));
    rest = rest.subspan(own.size());
  }
  return results;
}

}  // namespace hippocrypt::app
