#include "clinical/classification/cases.hpp"

#include <cmath>
#include <map>

#include "base/trim.hpp"
#include "clinical/classification/label_task.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/names/name_predictor.hpp"
#include "task/example.hpp"

namespace hippocrypt::task {
namespace {

std::size_t tokens_read(const Prediction& note) {
  std::size_t tokens = 0;
  for (const WindowLabels& window : note.by_window) tokens += window.tokens;
  return tokens;
}

void pool_logits(const Prediction& note, Prediction& all) {
  all.pooled_tokens += note.pooled_tokens;
  all.logits.resize(note.logits.size());
  const float share =
      static_cast<float>(note.pooled_tokens) / static_cast<float>(all.pooled_tokens);
  for (std::size_t i = 0; i < all.logits.size(); ++i)
    all.logits[i] = std::lerp(all.logits[i], note.logits[i], share);
}

std::vector<double> combine_field(const LabelField& field, std::span<const Prediction> notes) {
  std::vector<WindowLabels> parts;
  for (const Prediction& note : notes) {
    const auto own = field.of(note.probabilities);
    WindowLabels whole{{}, tokens_read(note), {own.begin(), own.end()}};
    if (whole.tokens > 0) parts.push_back(std::move(whole));
  }
  return combine(parts, field.multi_label);
}

/// Takes each label's evidence from the case that makes the label likeliest.
std::vector<Evidence> likeliest_evidence(std::span<const Prediction> cases) {
  std::map<std::size_t, std::pair<double, Evidence>> best;
  for (const Prediction& one : cases) {
    for (const Evidence& own : one.evidence) {
      if (one.probabilities[own.label] >= best[own.label].first)
        best[own.label] = {one.probabilities[own.label], own};
    }
  }
  std::vector<Evidence> all;
  all.reserve(best.size());
  for (const auto& [label, found] : best) all.push_back(found.second);
  return all;
}

}  // namespace

Documents case_documents(std::span<const notes::Note> notes, const TaskConfig& task) {
  Documents documents;
  if (task.labels.empty()) {
    for (const notes::Note& note : notes) documents.push_back({&note, document_of(note, task)});
    return documents;
  }
  for (const auto& positions : notes::positions_by_case(notes)) {
    Document& document = documents.emplace_back();
    for (const std::uint32_t at : positions) {
      const std::string_view text = document_of(notes[at], task);
      if (after_spaces(document.text).empty()) {
        document = {&notes[at], text};
      } else if (!after_spaces(text).empty()) {
        document.other_notes.push_back(&notes[at]);
      }
    }
  }
  return documents;
}

Documents documents_of_notes(std::span<const Document> cases, const TaskConfig& task) {
  Documents documents;
  for (const Document& one : cases) {
    documents.emplace_back(one).other_notes.clear();
    for (const notes::Note* note : one.other_notes)
      documents.push_back({note, document_of(*note, task), {}, one.needs_answer});
  }
  return documents;
}

Prediction combine_notes(const TaskConfig& task, std::span<const Prediction> notes,
                         bool are_one_case) {
  Prediction all;
  for (const Prediction& note : notes) {
    all.windows += note.windows;
    if (are_one_case && note.pooled_tokens > 0) pool_logits(note, all);
  }
  if (all.windows == 0) return notes.front();
  WindowLabels& whole = all.by_window.emplace_back();
  for (const Prediction& note : notes) whole.tokens += tokens_read(note);
  if (all.pooled_tokens > 0) {
    if (!answer_case_by_names(notes, all))
      all.probabilities = label_probabilities(task, all.logits);
    return all;
  }
  for (const LabelField& field : label_fields(task))
    std::ranges::copy(combine_field(field, notes), std::back_inserter(all.probabilities));
  for (const Prediction& note : notes) {
    all.doubtful_fields |= note.doubtful_fields;
    all.label_threshold = std::min(all.label_threshold, note.label_threshold);
  }
  all.evidence = likeliest_evidence(notes);
  return all;
}

}  // namespace hippocrypt::task
