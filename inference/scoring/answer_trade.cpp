#include "inference/scoring/answer_trade.hpp"

#include "base/file.hpp"
#include "base/text_table.hpp"
#include "base/utf8.hpp"
#include "inference/scoring/heldout_scores.hpp"
#include "privacy/audit/statistics.hpp"
#include "records/runs/trade_tables.hpp"

namespace hippocrypt::app {
namespace {

/// Older checks would hide a recent change.
constexpr std::size_t most_counted_checks = 500;

double share_of_count(std::size_t part, std::size_t all) {
  return static_cast<double>(part) / static_cast<double>(all);
}

nlohmann::ordered_json trade_of_field(const std::string& name, std::vector<ScoredAnswer> answers,
                                      const std::set<double>& targets) {
  nlohmann::ordered_json field{{"field", name}, {"patients", answers.size()}};
  for (const double target : targets) {
    const Threshold threshold = accuracy_threshold(answers, target);
    field["targets"].push_back({{"accuracy", target},
                                {"share", share_of_count(threshold.passing, answers.size())},
                                {"threshold", threshold.value},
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
  const auto decided = one.decisions.find(field.name);
  if (decided == one.decisions.end()) return {};
  std::vector<std::string> truth = decided->second;
  if (std::erase(truth, value_not_stated) > 0) return {};
  std::erase(truth, value_not_listed);
  if (one.goal.field.empty())
    return field.is_open ? std::nullopt
                         : std::optional{std::ranges::is_permutation(truth, field.chosen)};
  if (one.goal.field != field.name || std::ranges::count(truth, one.goal.value) == 0) return {};
  return field.is_open || std::ranges::count(field.chosen, one.goal.value) > 0;
}

Result<nlohmann::ordered_json> measures_in_use(ReviewQueue& queue, ProgressListener& progress) {
  // Each patient counts once, with their newest check.
  std::map<std::pair<ReviewGoal, std::string>, std::map<std::string, bool>> outcomes;
  HIPPOCRYPT_TRY_VOID(queue.for_each(ReviewQueue::Part::newest_checks, [&](const ReviewCase& one) {
    for (const AskedField& field : one.fields) {
      const std::optional<bool> outcome = outcome_of_check(one, field);
      if (!outcome || one.goal.basis != queue.model().basis) continue;
      auto& patients = outcomes[{one.goal, field.name}];
      if (patients.size() < most_counted_checks)
        patients.emplace(one.patient.empty() ? one.key : one.patient, *outcome);
    }
  }));
  auto measures = nlohmann::ordered_json::array();
  for (const auto& [key, patients] : outcomes) {
    const auto& [goal, field] = key;
    std::size_t right = 0;
    for (const auto& [patient, is_right] : patients) right += is_right ? 1U : 0U;
    const double value = share_of_count(right, patients.size());
    const double high = privacy::audit::clopper_pearson_upper(patients.size(), right, 0.025);
    const std::string measure = goal.field.empty() ? "accuracy" : "recall of " + goal.value;
    measures.push_back(
        {{"field", field},
         {"measure", measure},
         {"target", goal.target},
         {"checks", patients.size()},
         {"value", value},
         {"low", privacy::audit::clopper_pearson_lower(patients.size(), right, 0.025)},
         {"high", high},
         {"is_missed", high < goal.target}});
    if (high >= goal.target) continue;
    progress.note(Notice::warning(
        "target_missed",
        fmt::format(
            "in {} random checks, the {} for {} is {:.1f} %, below the target of {:g} %; set "
            "new thresholds on recent cases with --data",
            patients.size(), shown(measure), shown(field), 100 * value, 100 * goal.target)));
  }
  return measures;
}

}  // namespace

Result<task::Report> answer_trade(const ReviewOptions& options, const Pipeline& pipeline,
                                  const task::ScoredNotes& scored,
                                  const task::ScoredModel& answered, ProgressListener& progress) {
  task::Report out{nlohmann::ordered_json::object()};
  const std::filesystem::path file = review_file_of(options, pipeline.models());
  HeldoutScores scores;
  if (options.has_target()) {
    HIPPOCRYPT_TRY(ReviewGoal goal, review_goal(options, pipeline.task()));
    HIPPOCRYPT_TRY(ReviewQueue queue, store_scores(options, pipeline, scored, answered, progress));
    scores = queue.model().by_case;
    const Triage triage{pipeline.task(), std::move(goal), 0, std::move(queue)};
    for (const Notice& notice : triage.describe(true)) progress.note(notice);
  }
  if (const Status unchosen = check_unchosen(scored); !unchosen) {
    out.text = unchosen.error().detail + '\n';
  } else {
    if (!options.has_target()) {
      HIPPOCRYPT_TRY(scores, heldout_scores(pipeline, scored, answered, true, progress));
    }
    for (std::size_t i = 0; const task::LabelField& field : label_fields(pipeline.task())) {
      const std::vector<ScoredAnswer>& answers = scores.of_fields[i++];
      if (answers.empty()) continue;
      out.json["answered"].push_back(trade_of_field(
          field.column(), answers, {0.9, 0.95, 0.97, options.accuracy.value_or(0.9)}));
    }
  }
  if (is_there(file) || !options.file.empty()) {
    HIPPOCRYPT_TRY(ReviewQueue queue, ReviewQueue::open(file));
    HIPPOCRYPT_TRY(out.json["in_use"], measures_in_use(queue, progress));
  }
  for (const TradeTable& table : trade_tables(out.json))
    out.text += fmt::format("\n{}{}\n", table_of_figures(table.rows), table.caption);
  if (options.has_target())
    out.text += fmt::format("The thresholds are kept in {}, which must stay in the hospital.\n",
                            file.string());
  return out;
}

}  // namespace hippocrypt::app
