#include "clinical/review/triage.hpp"

#include <fmt/ranges.h>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/utf8.hpp"
#include "clinical/classification/label_task.hpp"
#include "clinical/pipeline/case_labels.hpp"
#include "clinical/pipeline/label_evidence.hpp"
#include "clinical/registry/reviewed_labels.hpp"

namespace hippocrypt::app {
namespace {

AskedField asked_field(const task::TaskConfig& task, const task::LabelField& field,
                       const NoteResult& result, std::span<const notes::Note* const> notes,
                       std::size_t kept_fields) {
  const auto probabilities = field.of(result.probabilities);
  AskedField asked{field.column()};
  for (const std::size_t i : task::chosen_labels(result, field))
    asked.chosen.push_back(field.value_of(task.labels[field.first + i]));
  for (const std::size_t i : likeliest_labels(result, field)) {
    LikelyValue likely{field.value_of(task.labels[field.first + i]), as_in_table(probabilities[i])};
    if (const auto found = find_evidence(result, field.first + i, kept_fields)) {
      likely.note = static_cast<std::size_t>(std::ranges::find(notes, found->note) - notes.begin());
      likely.begin = found->characters.begin;
      likely.end = found->characters.end;
    }
    asked.likeliest.push_back(std::move(likely));
  }
  return asked;
}

void erase_field(const task::LabelField& field, NoteResult& result) {
  std::erase_if(result.labels, [prefix = field.prefix()](const LabelProbability& one) {
    return one.label.starts_with(prefix);
  });
}

std::string threshold_text(const Threshold& threshold) {
  std::vector<std::string> parts;
  if (threshold.passing > threshold.passing_blanks)
    parts.push_back(fmt::format("{:.6g}", threshold.value));
  if (threshold.passing_blanks > 0)
    parts.push_back(fmt::format("{:.6g} for blanks", threshold.for_blanks));
  return fmt::format("{} ({} of {} {})", fmt::join(parts, ", and "), threshold.passing,
                     threshold.cases, threshold.cases > threshold.patients ? "cases" : "patients");
}

Notice only_blanks_warning(const std::string& field, const std::string& target) {
  return Notice::warning(
      "only_blanks_answered",
      fmt::format("every value of {} is left for review, and only its blanks are answered: no "
                  "threshold shows {} for the filled cells alone; lower the target, or give more "
                  "patients to `eval classification --data`",
                  field, target));
}

Result<double> target_in(std::string_view text) {
  const double target = parse_number<double>(without_outer_spaces(text)).value_or(0);
  if (target >= 0.5 && target <= 0.9999) return target;
  return Error{Errc::invalid_config,
               "a review needs a target between 0.5 and 0.9999; write --accuracy 0.95, or --recall "
               "LABEL=0.98"};
}

Result<ReviewGoal> accuracy_goal(std::string_view list, const task::TaskConfig& task) {
  ReviewGoal goal;
  do {
    std::string_view entry = cut_at(list, ',');
    if (entry.find('=') == entry.npos) {
      HIPPOCRYPT_TRY(goal.target, target_in(entry));
      continue;
    }
    const std::string field{without_outer_spaces(cut_at(entry, '='))};
    if (std::ranges::count(task.fields, field) == 0) {
      return Error{Errc::invalid_config,
                   fmt::format("--accuracy names '{}', which is no field of this model; correct "
                               "it, or give one target for all",
                               shown(field))};
    }
    HIPPOCRYPT_TRY(goal.of_fields[field], entry == "none" ? 0.0 : target_in(entry));
  } while (!list.empty());
  return goal;
}

}  // namespace

double field_confidence(const task::Prediction& answer, const task::LabelField& field,
                        std::size_t index) {
  if ((answer.doubtful_fields >> index & 1) != 0) return 0;
  const auto probabilities = field.of(answer.probabilities);
  if (!field.multi_label) return std::ranges::max(probabilities);
  double least = 1;
  for (const double one : probabilities)
    least = std::min(least, one > answer.label_threshold ? one : 1 - one);
  return least;
}

bool is_blank_answer(const task::Prediction& answer, const task::TaskConfig& task,
                     const task::LabelField& field) {
  const auto is_none = [&](std::size_t i) {
    return task::is_no_value(task.labels[field.first + i]);
  };
  return std::ranges::all_of(task::chosen_labels(answer, field), is_none);
}

Result<ReviewGoal> review_goal(const ReviewOptions& options, const task::TaskConfig& task) {
  if (task.labels.empty())
    return Error{Errc::invalid_config, "this model does not classify; leave out the target"};
  if (options.recall.empty()) return accuracy_goal(options.accuracy, task);
  const std::size_t equals = options.recall.rfind('=');
  HIPPOCRYPT_TRY(const double target, target_in(options.recall.substr(equals + 1)));
  const std::string label = options.recall.substr(0, equals == std::string::npos ? 0 : equals);
  for (const task::LabelField& field : label_fields(task)) {
    if (std::ranges::count(field.of(task.labels), label) > 0)
      return ReviewGoal{target, field.column(), field.value_of(label)};
  }
  return Error{Errc::invalid_config,
               fmt::format("--recall names no label of this model; write it as in --recall {}=0.98",
                           shown(task.labels.back()))};
}

Triage::Triage(task::TaskConfig task, ReviewGoal goal, double sampling_rate, ReviewQueue queue)
    : task_{std::move(task)},
      goal_{std::move(goal)},
      sampling_rate_{sampling_rate},
      queue_{std::move(queue)} {
  goal_.basis = queue_.model().basis;
  for (const bool by_case : {false, true}) {
    HeldoutScores scores = by_case ? queue_.model().by_case : queue_.model().by_note;
    scores.of_fields.resize(fields_.size());
    scores.of_labels.resize(task_.labels.size());
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      const task::LabelField& field = fields_[i];
      if (const double target = goal_.target_of(field.column());
          goal_.field.empty() && target > 0) {
        Threshold threshold = accuracy_threshold(scores.of_fields[i], target);
        if (!queue_.model().marks_blanks) threshold.for_blanks = threshold.value;
        thresholds_[{by_case, i}] = threshold;
      }
      if (goal_.field != field.column()) continue;
      while (task_.labels[field.first + sought_] != field.prefix() + goal_.value) ++sought_;
      thresholds_[{by_case, i}] =
          recall_threshold(scores.of_labels[field.first + sought_], goal_.target);
    }
  }
}

std::optional<Notice> Triage::warning_of_unknown() const {
  const std::size_t all = queue_.model().heldout_cases;
  std::vector<std::string> counts;
  for (const auto& [key, threshold] : thresholds_) {
    if (!key.first || !goal_.field.empty() || threshold.passing == 0) continue;
    const std::string name = fields_[key.second].column();
    // With fewer unknown cases, they could not miss the target by themselves.
    if (static_cast<double>(threshold.cases) < goal_.target_of(name) * static_cast<double>(all))
      counts.push_back(fmt::format("{} in {}", shown(name), all - threshold.cases));
  }
  if (counts.empty()) return {};
  return Notice::warning(
      "unknown_cases",
      fmt::format("the target does not cover cases whose value is blank or unknown, which is so "
                  "for {} of the {} held-out cases; if no value applies there, train with "
                  "--uncoded none",
                  fmt::join(counts, ", "), all));
}

std::vector<Notice> Triage::describe(bool by_case) const {
  std::vector<Notice> notices;
  if (const std::string& weaker = queue_.model().weaker_promise; !weaker.empty())
    notices.push_back(Notice::warning("cross_validated", weaker));
  std::map<std::string, std::vector<std::string>> answered;
  for (const auto& [key, threshold] : thresholds_) {
    if (key.first != by_case) continue;
    const double share = goal_.target_of(fields_[key.second].column());
    const std::string target =
        fmt::format("{} of {:g} %", goal_.field.empty() ? "an accuracy" : "a recall", 100 * share);
    const std::size_t needed = patients_needed(share);
    const std::string name = shown(fields_[key.second].column());
    const std::string known =
        fmt::format("{} held-out patients with {}", threshold.patients,
                    goal_.field.empty() ? "a known value" : shown(goal_.value));
    if (threshold.passing > 0) {
      answered[target].push_back(name + ' ' + threshold_text(threshold));
      if (threshold.passing == threshold.passing_blanks)
        notices.push_back(only_blanks_warning(name, target));
      continue;
    }
    notices.push_back(Notice::warning(
        "nothing_answered",
        threshold.patients < needed
            ? fmt::format("{} is always left for review: {} takes at least {} patients, and there "
                          "are {}; give more to `eval classification --data`",
                          name, target, needed, known)
            : fmt::format("{} is always left for review: no threshold shows {} on the {}; lower "
                          "the target, or give more to `eval classification --data`",
                          name, target, known)));
  }
  for (const auto& [target, fields] : answered) {
    notices.push_back(Notice::info("thresholds", fmt::format("confidence thresholds for {}: {}",
                                                             target, fmt::join(fields, ", "))));
  }
  if (const auto unknown = warning_of_unknown()) notices.push_back(*unknown);
  for (const task::LabelField& field : fields_) {
    if (goal_.target_of(field.column()) == 0)
      notices.push_back(
          Notice::info("thresholds", shown(field.name) + " has no target, and is always answered"));
  }
  return notices;
}

std::string Triage::digest() const {
  return to_hex(sha256(as_bytes(nlohmann::json(goal_).dump())));
}

bool Triage::is_open(std::size_t field, const task::Prediction& answer, bool by_case) const {
  const auto found = thresholds_.find({by_case, field});
  if (found == thresholds_.end()) return false;
  const Threshold& threshold = found->second;
  if (threshold.passing == 0) return true;
  if (goal_.field.empty()) {
    const bool is_blank = is_blank_answer(answer, task_, fields_[field]);
    return !(field_confidence(answer, fields_[field], field) >
             (is_blank ? threshold.for_blanks : threshold.value));
  }
  const auto probabilities = fields_[field].of(answer.probabilities);
  return probabilities[sought_] >= threshold.value &&
         std::ranges::count(task::chosen_labels(answer, fields_[field]), sought_) == 0;
}

ReviewCase Triage::review_case(const NoteResult& result, const CaseNaming& naming,
                               std::size_t kept_fields) const {
  const std::span<const notes::Note* const> all =
      result.case_notes.empty() ? std::span{&result.note, 1} : std::span{result.case_notes};
  ReviewCase one{{}, result.note->patient_id, result.note->case_id, false, goal_};
  std::multiset<std::string> digests;
  for (const notes::Note* note : all) {
    one.notes.push_back({note->note_id, std::string{notes::own_text_of(*note, kept_fields)},
                         notes::digest_of_note(*note)});
    digests.insert(one.notes.back().digest);
  }
  locate_case(one, naming);
  one.model = marks_id_;
  const Hash256 hash = sha256(
      as_bytes(fmt::format("{} {} {}", queue_.model().salt, one.patient, fmt::join(digests, " "))));
  one.key = to_hex(hash).substr(0, 24);
  one.is_check = (hash[31] << 16 | hash[30] << 8 | hash[29]) < sampling_rate_ * (1 << 24);
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    auto& list = one.is_check || result.open_fields[i] ? one.fields : one.other_fields;
    list.push_back(asked_field(task_, fields_[i], result, all, kept_fields));
    list.back().is_open = result.open_fields[i];
  }
  return one;
}

void Triage::take_decisions(const ReviewCase& one, NoteResult& result) const {
  result.is_check = one.is_check && one.is_waiting();
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    const auto decision = one.decisions.find(fields_[i].column());
    if (decision == one.decisions.end()) continue;
    result.open_fields[i] = one.has_changed(decision->first);
    erase_field(fields_[i], result);
    std::vector<std::size_t>& chosen = result.reviewed[i];
    const std::vector<std::string> values = task::values_of_field(task_.labels, fields_[i].name);
    std::vector<std::string> decided;
    for (std::size_t v = 0; v < values.size(); ++v) {
      if (std::ranges::count(decision->second, values[v]) == 0) continue;
      chosen.push_back(v);
      decided.push_back(values[v]);
    }
    // A typed value, or one that only another model has, follows those of this model.
    for (const std::string& value : decision->second) {
      if (std::ranges::count(values, value) == 0) decided.push_back(value);
    }
    for (const std::string& value : decided) {
      // In a list of values, "none of these" is the empty list.
      const bool is_blank = value == task::no_value || value == value_not_stated ||
                            (value == value_not_listed && fields_[i].multi_label);
      if (!is_blank) result.labels.push_back({fields_[i].prefix() + value, 1});
    }
  }
}

Status Triage::apply(std::span<NoteResult> results, const CaseNaming& naming,
                     std::size_t kept_fields) const {
  std::vector<ReviewCase> cases;
  for (NoteResult& result : results) {
    if (result.probabilities.empty()) continue;
    for (std::size_t i = 0; i < fields_.size(); ++i) {
      result.open_fields.push_back(is_open(i, result, naming.by_case));
      if (result.open_fields.back()) erase_field(fields_[i], result);
    }
    cases.push_back(review_case(result, naming, kept_fields));
  }
  const std::lock_guard lock{mutex_};
  HIPPOCRYPT_TRY_VOID(queue_.add(cases));
  auto queued = cases.begin();
  for (NoteResult& result : results)
    if (!result.probabilities.empty()) take_decisions(*queued++, result);
  return {};
}

Result<std::int64_t> Triage::revision_of(const notes::Note& note, const CaseNaming& naming) const {
  const std::lock_guard lock{mutex_};
  if (!decided_patients_) {
    HIPPOCRYPT_TRY(decided_patients_, queue_.decided_patients());
  }
  if (!decided_patients_->contains(patient_key(note.patient_id))) return 0;
  ReviewCase one{{}, note.patient_id, note.case_id};
  one.notes.push_back({note.note_id, {}, notes::digest_of_note(note)});
  locate_case(one, naming);
  HIPPOCRYPT_TRY_VOID(queue_.recall(one));
  return one.revision;
}

Status Triage::for_each_decided_note(
    const std::function<void(notes::Note, std::int64_t)>& take) const {
  const std::lock_guard lock{mutex_};
  return queue_.for_each(ReviewQueue::Part::decided, [&take](const ReviewCase& one) {
    for (const QueuedNote& stored : one.notes) {
      notes::Note note{one.patient, stored.note, {}, stored.text};
      note.case_id = one.case_id;
      take(std::move(note), one.revision);
    }
  });
}

Result<std::vector<NoteResult>> answer_cases(const task::TaskConfig& task, const Triage* triage,
                                             std::span<const NoteResult> notes,
                                             std::span<const std::size_t> sizes,
                                             const CaseNaming& naming) {
  std::vector<NoteResult> cases;
  for (const std::size_t size : sizes) {
    const auto own = notes.first(std::min(size, notes.size()));
    if (!own.empty()) cases.push_back(size > 1 ? combine_results(task, own) : own.front());
    notes = notes.subspan(own.size());
  }
  if (triage != nullptr && !cases.empty()) HIPPOCRYPT_TRY_VOID(triage->apply(cases, naming));
  return cases;
}

}  // namespace hippocrypt::app
