#include "clinical/review/answer_trade.hpp"

#include "app/inference/scoring/heldout_scores.hpp"
#include "app/records/runs/trade_tables.hpp"
#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "clinical/review/answered_cases.hpp"
#include "privacy/audit/statistics.hpp"

namespace hippocrypt::app {
namespace {

/// Older checks would hide a recent change.
constexpr std::size_t most_counted_checks = 500;

double share_of_count(std::size_t part, std::size_t all) {
  return static_cast<double>(part) / static_cast<double>(all);
}

nlohmann::ordered_json trade_of_field(const std::string& name, std::vector<ScoredAnswer> answers,
                                      const std::set<double>& targets) {
  nlohmann::ordered_json field{{"field", name}, {"cases", answers.size()}};
  for (const double target : targets) {
    const Threshold threshold = accuracy_threshold(answers, target);
    field["patients"] = threshold.patients;
    field["targets"].push_back({{"accuracy", target},
                                {"share", share_of_count(threshold.passing, answers.size())},
                                {"threshold", threshold.value},
                                {"threshold_for_blanks", threshold.for_blanks},
                                {"patients_needed", patients_needed(target)}});
  }
  sort_by_confidence(answers);
  for (std::size_t step = 1, count = 0, right = 0; step <= 20; ++step) {
    for (; 20 * count < step * answers.size(); ++count) right += answers[count].is_right ? 1U : 0U;
    field["curve"].push_back(
        {{"share", share_of_count(step, 20)}, {"accuracy", share_of_count(right, count)}});
  }
  return field;
}

/// Returns whether a check shows a success, or nothing if it says nothing about the goal.
std::optional<bool> outcome_of_check(const ReviewCase& one, const AskedField& field) {
  // A decision on a later text of the case says nothing about the answer to this one.
  std::vector<std::string> truth;
  for (const Decision& decision : one.history) {
    if (decision.key == one.key && decision.field == field.name) truth = decision.values;
  }
  if (truth.empty()) return {};
  if (one.goal.field.empty()) {
    if (field.is_open) return {};
    std::vector<std::string> chosen = field.chosen;
    for (auto* values : {&truth, &chosen}) std::erase(*values, task::no_value);
    std::erase(truth, value_not_stated);
    if (field.chosen.empty()) std::erase(truth, value_not_listed);
    return std::ranges::is_permutation(truth, chosen);
  }
  if (one.goal.field != field.name || std::ranges::count(truth, one.goal.value) == 0) return {};
  return field.is_open || std::ranges::count(field.chosen, one.goal.value) > 0;
}

/// Counts the newest checks of one field under one goal.
struct CheckTallies {
  AnswerTally all, filled;
};

nlohmann::ordered_json measure_in_use(const std::string& field, const std::string& measure,
                                      double target, const AnswerTally& tally,
                                      ProgressListener& progress) {
  const double value = tally.accuracy();
  const double high =
      privacy::audit::clopper_pearson_upper(tally.trials(), tally.successes(), 0.025);
  if (high < target) {
    progress.note(Notice::warning(
        "target_missed",
        fmt::format(
            "in {} random checks, the {} for {} is {:.1f} %, below the target of {:g} %; set "
            "new thresholds on recent cases with --data",
            tally.cases(), shown(measure), shown(field), 100 * value, 100 * target)));
  }
  return {{"field", field},
          {"measure", measure},
          {"target", target},
          {"checks", tally.cases()},
          {"value", value},
          {"low", privacy::audit::clopper_pearson_lower(tally.trials(), tally.successes(), 0.025)},
          {"high", high},
          {"is_missed", high < target}};
}

Result<nlohmann::ordered_json> measures_in_use(ReviewQueue& queue, ProgressListener& progress) {
  std::map<std::pair<ReviewGoal, std::string>, CheckTallies> outcomes;
  std::map<std::string, std::size_t> patients{{"", 0}};
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::newest_checks, [&](const ReviewCase& one) {
    for (const AskedField& field : one.fields) {
      const std::optional<bool> outcome = outcome_of_check(one, field);
      if (!outcome || one.goal.basis != queue.model().basis) continue;
      const ReviewGoal goal{one.goal.target_of(field.name), one.goal.field, one.goal.value};
      if (goal.target == 0) continue;
      auto& [all, filled] = outcomes[{goal, field.name}];
      if (all.cases() >= most_counted_checks) continue;
      const ScoredAnswer answer{0, *outcome,
                                patients.emplace(one.patient, patients.size()).first->second};
      all.add(answer);
      if (goal.field.empty() && !std::ranges::all_of(field.chosen, task::is_no_value))
        filled.add(answer);
    }
  }));
  auto measures = nlohmann::ordered_json::array();
  for (const auto& [key, tallies] : outcomes) {
    const auto& [goal, field] = key;
    const std::string measure = goal.field.empty() ? "accuracy" : "recall of " + goal.value;
    measures.push_back(measure_in_use(field, measure, goal.target, tallies.all, progress));
    if (tallies.filled.cases() > 0 && tallies.filled.cases() < tallies.all.cases())
      measures.push_back(
          measure_in_use(field, "accuracy of filled cells", goal.target, tallies.filled, progress));
  }
  return measures;
}

}  // namespace

Result<task::Report> answer_trade(const ReviewOptions& options, const Pipeline& pipeline,
                                  const task::ScoredNotes& scored, bool are_own,
                                  const task::ScoredModel& answered, ProgressListener& progress) {
  task::Report out{nlohmann::ordered_json::object()};
  const std::filesystem::path file = review_file_of(options, pipeline.models());
  HeldoutScores scores;
  std::set targets{0.9, 0.95, 0.97};
  if (options.has_target()) {
    HIPPOCRYPT_TRY(ReviewGoal goal, review_goal(options, pipeline.task()));
    HIPPOCRYPT_TRY(ReviewQueue queue,
                   store_scores(options, pipeline, scored, are_own, answered, progress));
    scores = queue.model().by_case;
    for (const task::LabelField& field : label_fields(pipeline.task())) {
      if (const double own = goal.target_of(field.column()); own > 0 && goal.field.empty())
        targets.insert(own);
    }
    const Triage triage{pipeline.task(), std::move(goal), 0, std::move(queue)};
    for (const Notice& notice : triage.describe(true)) progress.note(notice);
  }
  if (const Status unchosen = check_unchosen(scored); !unchosen) {
    out.text = unchosen.error().detail + '\n';
  } else {
    HIPPOCRYPT_TRY(const auto cases,
                   answer_known_cases(pipeline, scored.notes, answered, true, progress));
    if (!cases.empty()) out.json["delivered"] = delivered_rows(pipeline.task(), cases);
    if (!options.has_target()) scores = scores_of_cases(pipeline.task(), cases);
    for (std::size_t i = 0; const task::LabelField& field : label_fields(pipeline.task())) {
      const std::vector<ScoredAnswer>& answers = scores.of_fields[i++];
      if (answers.empty()) continue;
      out.json["answered"].push_back(trade_of_field(field.column(), answers, targets));
    }
  }
  if (is_there(file) || !options.file.empty()) {
    Result<ReviewQueue> queue = queue_of_model(options, pipeline);
    if (queue) {
      HIPPOCRYPT_TRY(out.json["in_use"], measures_in_use(*queue, progress));
    } else if (options.file.empty() && queue.error().code == Errc::not_found) {
      progress.note(Notice::warning("reviews_missing", queue.error().detail));
    } else {
      return queue.error();
    }
  }
  for (const TradeTable& table : trade_tables(out.json))
    out.text += fmt::format("\n{}{}\n", table_of_figures(table.rows), table.caption);
  if (options.has_target())
    out.text += fmt::format("The thresholds are kept in {}, which must stay in the hospital.\n",
                            file.string());
  return out;
}

}  // namespace hippocrypt::app
