#include "clinical/review/answered_cases.hpp"

#include <set>

#include "base/text.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/classification/label_task.hpp"

namespace hippocrypt::app {
namespace {

bool is_stated(const task::NoteLabels& labels) {
  return labels.is_usable || labels.is_blank || (labels.known.empty() && labels.outside > 0);
}

task::Documents shuffled_cases(std::span<const notes::Note> notes, const task::TaskConfig& task) {
  const std::vector<task::LabelField> fields = label_fields(task);
  std::multimap<Hash256, task::Document> by_digest;
  for (task::Document& one : case_documents(notes, task)) {
    const auto is_known = [&](auto& field) { return is_stated(labels_of(*one.note, task, field)); };
    if (after_spaces(one.text).empty() || std::ranges::none_of(fields, is_known)) continue;
    one.needs_answer = true;
    by_digest.emplace(Sha256{}.add_field(one.note->note_id).add_field(one.text).finish(), one);
  }
  task::Documents cases;
  for (auto& [digest, one] : by_digest) cases.push_back(std::move(one));
  return cases;
}

/// Returns the three values that are found least often, among those of at least five cases.
nlohmann::ordered_json worst_values(const std::map<std::string, AnswerTally>& by_value) {
  std::multimap<double, std::string> ranked;
  for (const auto& [value, tally] : by_value) {
    if (tally.cases() >= 5 && tally.accuracy() < 1) ranked.emplace(tally.accuracy(), value);
  }
  auto worst = nlohmann::ordered_json::array();
  for (const auto& [recall, value] : ranked) {
    if (worst.size() < 3)
      worst.push_back(
          {{"value", value}, {"cases", by_value.at(value).cases()}, {"recall", recall}});
  }
  return worst;
}

nlohmann::ordered_json delivered_field(const task::TaskConfig& task, const task::LabelField& field,
                                       const AnsweredCases& cases) {
  AnswerTally all;
  std::map<std::string, AnswerTally> by_value;
  std::size_t blank = 0, unlisted = 0;
  for (const AnsweredCase& one : cases) {
    const auto is_right = is_right_answer(*one.note, one.answer, task, field);
    if (!is_right) continue;
    all.add({0, *is_right});
    const task::NoteLabels truth = labels_of(*one.note, task, field);
    blank += truth.is_blank ? 1U : 0U;
    unlisted += truth.outside > 0 ? 1U : 0U;
    const auto chosen = task::chosen_labels(one.answer, field);
    for (const std::size_t i : truth.known)
      by_value[field.value_of(task.labels[field.first + i])].add(
          {0, std::ranges::binary_search(chosen, i)});
  }
  return {{"field", field.column()},        {"cases", all.cases()},
          {"accuracy", all.accuracy()},     {"blank", blank},
          {"unlisted", unlisted},           {"unknown", cases.size() - all.cases()},
          {"worst", worst_values(by_value)}};
}

}  // namespace

Result<AnsweredCases> answer_known_cases(const Pipeline& pipeline,
                                         std::span<const notes::Note> notes,
                                         const task::ScoredModel& answered, bool by_case,
                                         ProgressListener& progress) {
  task::Documents asked = shuffled_cases(notes, pipeline.task());
  if (!by_case) asked = documents_of_notes(asked, pipeline.task());
  std::map<const notes::Note*, const task::Prediction*> known;
  for (std::size_t i = 0; i < answered.documents.size(); ++i) {
    if (by_case || answered.documents[i].other_notes.empty())
      known[answered.documents[i].note] = &answered.predictions[i];
  }
  task::Documents missing = asked;
  std::erase_if(missing, [&](const task::Document& one) { return known.contains(one.note); });
  task::Predictions further;
  if (!missing.empty()) {
    progress.begin("setting thresholds", missing.size());
    HIPPOCRYPT_TRY(further, pipeline.predict(missing, progress));
    progress.end(fmt::format("{} {}", missing.size(), by_case ? "cases" : "single notes"));
  }
  for (std::size_t i = 0; i < missing.size(); ++i) known[missing[i].note] = &further[i];
  AnsweredCases cases;
  for (const task::Document& one : asked) {
    const task::Prediction& own = *known.at(one.note);
    cases.push_back({one.note,
                     {.probabilities = own.probabilities,
                      .label_threshold = own.label_threshold,
                      .doubtful_fields = own.doubtful_fields}});
  }
  return cases;
}

std::optional<bool> is_right_answer(const notes::Note& note, const task::Prediction& answer,
                                    const task::TaskConfig& task, const task::LabelField& field) {
  const task::NoteLabels truth = labels_of(note, task, field);
  if (!is_stated(truth) || answer.probabilities.empty()) return {};
  return truth.outside == 0 && truth.known == task::chosen_labels(answer, field);
}

HeldoutScores scores_of_cases(const task::TaskConfig& task, const AnsweredCases& cases) {
  std::map<std::string_view, std::size_t> patients;
  for (const AnsweredCase& one : cases) patients.emplace(one.note->patient_id, patients.size() + 1);
  HeldoutScores scores{{}, std::vector<std::vector<double>>(task.labels.size())};
  for (const task::LabelField& field : label_fields(task)) {
    const std::size_t index = scores.of_fields.size();
    auto& answers = scores.of_fields.emplace_back();
    std::set<std::pair<std::size_t, std::size_t>> counted;  // patients with their labels
    for (const auto& [note, answer] : cases) {
      const auto is_right = is_right_answer(*note, answer, task, field);
      if (!is_right) continue;
      const std::size_t patient = patients.at(note->patient_id);
      answers.push_back({field_confidence(answer, field, index), *is_right, patient,
                         is_blank_answer(answer, task, field)});
      for (const std::size_t label : labels_of(*note, task, field).known) {
        if (counted.emplace(patient, label).second)
          scores.of_labels[field.first + label].push_back(
              answer.probabilities[field.first + label]);
      }
    }
  }
  return scores;
}

nlohmann::ordered_json delivered_rows(const task::TaskConfig& task, const AnsweredCases& cases) {
  const std::vector<task::LabelField> fields = label_fields(task);
  AnswerTally rows;
  for (const AnsweredCase& one : cases) {
    const auto is_wrong = [&](const auto& field) {
      return is_right_answer(*one.note, one.answer, task, field) == false;
    };
    rows.add({0, std::ranges::none_of(fields, is_wrong)});
  }
  nlohmann::ordered_json all{{"cases", rows.cases()}, {"accuracy", rows.accuracy()}};
  for (const task::LabelField& field : fields)
    all["fields"].push_back(delivered_field(task, field, cases));
  return all;
}

}  // namespace hippocrypt::app
