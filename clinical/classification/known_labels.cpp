#include "clinical/classification/known_labels.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>

#include "base/trim.hpp"
#include "clinical/classification/cases.hpp"
#include "task/example.hpp"
#include "task/notes/case_value.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::string_view probability_prefix = "p_";

std::string label_column(const PredictionTable& table, const LabelField& field) {
  return field.name.empty() && !table.places.contains("label") ? "labels" : field.column();
}

std::vector<std::string_view> listed_labels(std::string_view cell) {
  std::vector<std::string_view> labels;
  while (!cell.empty()) {
    const std::string_view label = without_outer_spaces(cut_at(cell, list_separator.front()));
    if (!label.empty()) labels.push_back(label);
  }
  return labels;
}

std::vector<std::string> occurring_labels(const PredictionTable& table,
                                          std::span<const notes::Note> notes,
                                          const LabelField& field) {
  std::map<std::string, std::string> by_key;
  const auto add = [&](std::string_view label) { by_key.emplace(label_key(label), label); };
  for (const notes::Note& note : notes) {
    if (note.known().labels.empty()) add(without_outer_spaces(completion_of(note)));
    std::ranges::for_each(value_of_field(note, field.name).values(), add);
  }
  for (const PredictionRow& row : table.rows) {
    for (const std::string_view label : listed_labels(table.cell(row, label_column(table, field))))
      add(label);
    // The table of a field with very many values has no other sign that it may be blank.
    if (table.cell(row, field.name + "_likeliest").starts_with(no_value)) add(no_value);
  }
  by_key.erase("");
  std::vector<std::string> labels;
  labels.reserve(by_key.size());
  for (const auto& [key, label] : by_key) labels.push_back(field.prefix() + label);
  return labels;
}

/// Reads the rows of a table as predictions of a task's labels.
class PredictedLabels {
 public:
  PredictedLabels(const PredictionTable& table, std::span<const notes::Note> notes,
                  const TaskConfig& flags)
      : field{flags.fields.empty() ? "" : flags.fields.front()}, table_{table} {
    for (const std::string& column : table.columns) {
      if (!column.starts_with(std::string{probability_prefix} + field.prefix())) continue;
      labels.push_back(column.substr(probability_prefix.size()));
      columns_[label_key(field.value_of(labels.back()))] = column;
    }
    if (!flags.labels.empty() && field.name.empty()) labels = flags.labels;
    if (labels.empty()) labels = occurring_labels(table, notes, field);
    for (std::size_t i = 0; i < labels.size(); ++i) {
      keys_.push_back(label_key(field.value_of(labels[i])));
      places_.emplace(keys_.back(), i);
    }
  }

  /// Returns a case that has only the prediction. Errors: malformed.
  Result<LabelCase> read(const PredictionRow& row) const {
    LabelCase one;
    for (std::size_t i = 0; !columns_.empty() && i < labels.size(); ++i) {
      const auto column = columns_.find(keys_[i]);
      HIPPOCRYPT_TRY(
          const auto p,
          table_.number(row, column == columns_.end() ? "p_" + labels[i] : column->second, 1));
      if (!p) return table_.error_at(row, "there is no probability p_" + labels[i]);
      one.probabilities.push_back(*p);
    }
    const std::string_view cell = table_.cell(row, label_column(table_, field));
    std::set<std::size_t> chosen;
    for (const std::string_view label :
         places_.contains(label_key(cell)) ? std::vector{cell} : listed_labels(cell)) {
      const auto place = places_.find(label_key(label));
      if (place == places_.end()) {
        return table_.error_at(row, fmt::format("'{}' is not among the labels, which --labels or "
                                                "the columns p_LABEL give",
                                                label));
      }
      chosen.insert(place->second);
    }
    const auto none = places_.find(std::string{no_value});
    const auto open = listed_labels(table_.cell(row, "review"));
    if (chosen.empty() && none != places_.end() && std::ranges::count(open, field.column()) == 0)
      chosen.insert(none->second);
    one.chosen.assign(chosen.begin(), chosen.end());
    return one;
  }

  LabelField field;
  std::vector<std::string> labels;

 private:
  const PredictionTable& table_;
  std::vector<std::string> keys_;               // of the labels
  std::map<std::string, std::size_t> places_;   // by key
  std::map<std::string, std::string> columns_;  // of the probabilities, by key
};

/// Returns whether only a task with several labels a document gives such a prediction.
bool needs_multi_label(const LabelCase& one) {
  const double sum = std::accumulate(one.probabilities.begin(), one.probabilities.end(), 0.0);
  return one.chosen.size() > 1 || (!one.probabilities.empty() && std::abs(sum - 1) > 0.05);
}

/// Makes one case of each patient's notes, with the labels of them all.
void merge_patients(KnownLabels& known, std::span<const notes::Note> notes) {
  std::vector<LabelCase> merged(known.patients);
  std::vector<std::size_t> sizes(known.patients);
  for (const LabelCase& one : known.cases) {
    std::set<std::size_t> labels{one.truth.begin(), one.truth.end()};
    labels.insert(merged[one.patient].truth.begin(), merged[one.patient].truth.end());
    merged[one.patient] = {one.note, one.patient, {labels.begin(), labels.end()}};
    merged[one.patient].unannotated = one.unannotated;  // A hospital annotates all notes alike.
    ++sizes[one.patient];
  }
  known.cases.clear();
  for (LabelCase& one : merged) {
    if (known.task.multi_label || one.truth.size() == 1) {
      known.cases.push_back(std::move(one));
    } else {
      known.unusable += sizes[one.patient];
      known.notes -= sizes[one.patient];
    }
  }
  known.patients = number_patients(known.cases, notes);
}

/// Returns the prediction for each note that has a row and a text.
Result<std::vector<std::optional<LabelCase>>> predictions_by_note(
    const PredictionTable& table, const PredictedLabels& rows, std::span<const notes::Note> notes) {
  std::vector<std::optional<LabelCase>> predicted(notes.size());
  for (const PredictionRow& row : table.rows) {
    for (const std::size_t note : row.notes) {
      if (after_spaces(document_of(notes[note], {})).empty()) continue;
      if (predicted[note]) return table.error_at(row, "an earlier row is about the same note");
      HIPPOCRYPT_TRY(predicted[note], rows.read(row));
    }
  }
  return predicted;
}

Status check_label_count(const std::vector<std::string>& labels, std::size_t most) {
  if (labels.size() <= most) return {};
  return Error{
      Errc::limit_exceeded,
      fmt::format("there are more than {} labels; list those to score with --labels", most)};
}

}  // namespace

KnownLabels known_labels(std::span<const notes::Note> notes, const TaskConfig& task, bool by_case) {
  KnownLabels known{task};
  const LabelField field = label_fields(task).at(0);
  const Documents cases = case_documents(notes, task);
  for (const Document& one : by_case ? cases : documents_of_notes(cases, task)) {
    NoteLabels labels = labels_of(*one.note, task, field);
    known.outside += labels.outside;
    if (!labels.is_usable || after_spaces(one.text).empty()) continue;
    known.cases.push_back({.note = static_cast<std::size_t>(one.note - notes.data()),
                           .truth = std::move(labels.known),
                           .unannotated = unannotated_labels(*one.note, task, field)});
    known.notes += 1 + one.other_notes.size();
  }
  known.unusable = notes.size() - known.notes;
  known.patients = number_patients(known.cases, notes);
  return known;
}

Status check_known_labels(std::span<const notes::Note> notes, const TaskConfig& task) {
  for (const notes::Note& note : notes) {
    const NoteLabels labels = labels_of(note, task);
    if (labels.is_usable && !labels.known.empty() && !after_spaces(document_of(note, task)).empty())
      return {};
  }
  return Error{
      Errc::invalid_config,
      fmt::format("none of the {} notes has {} of the labels {:.200}; name the column of "
                  "their labels with --label",
                  notes.size(), task.multi_label || !task.fields.empty() ? "any" : "exactly one",
                  fmt::format("{}", fmt::join(task.labels, ", ")))};
}

Result<KnownLabels> labels_in_table(const PredictionTable& table,
                                    std::span<const notes::Note> notes, const TaskConfig& flags) {
  const PredictedLabels rows{table, notes, flags};
  HIPPOCRYPT_TRY_VOID(check_label_count(rows.labels, most_head_labels));
  HIPPOCRYPT_TRY(auto predicted, predictions_by_note(table, rows, notes));
  const bool is_multi = flags.multi_label || std::ranges::any_of(predicted, [](const auto& one) {
                          return one && needs_multi_label(*one);
                        });
  if (!is_multi) HIPPOCRYPT_TRY_VOID(check_label_count(rows.labels, most_task_values));
  const TaskConfig task{.type = classification_type().name,
                        .labels = rows.labels,
                        .multi_label = is_multi,
                        .fields = flags.fields};
  const Status has_any = check_known_labels(notes, task);
  if (!has_any)
    return flags.fields.empty() ? Result<KnownLabels>{has_any.error()} : KnownLabels{task};
  KnownLabels known = known_labels(notes, task, table.is_by_case);
  if (table.is_by_patient) merge_patients(known, notes);
  if (known.cases.empty()) {
    return Error{Errc::mismatch,
                 "the notes of every patient have several labels, but the table "
                 "has one row a patient; classify each note instead"};
  }
  const bool has_labels = table.places.contains(label_column(table, rows.field));
  std::size_t missing = 0;
  for (LabelCase& one : known.cases) {
    std::optional<LabelCase>& row = predicted[one.note];
    if (row) {
      one.probabilities = std::move(row->probabilities);
      one.chosen = has_labels ? std::move(row->chosen) : chosen_labels(one.probabilities, is_multi);
      one.leave_out_unannotated(is_multi);
    }
    if (!row || (one.chosen.empty() && !is_multi)) ++missing;
  }
  if (missing == 0) return known;
  return Error{
      Errc::mismatch,
      fmt::format("{} has no label for {} of the {} {} that are scored; complete it, or give "
                  "--multi-label if a row may have no label",
                  table.path, missing, known.cases.size(),
                  table.is_by_patient ? "patients" : "notes")};
}

}  // namespace hippocrypt::task
