#include "task/scoring/judgement.hpp"

#include <fmt/format.h>

#include <cmath>

#include "base/text_table.hpp"

namespace hippocrypt::task {
namespace {

ScoreGain paired_gain(const TaskMeasure& model, const TaskMeasure& other) {
  const auto [low, high] = gain_interval(model, other);
  return {low, high, model.patients};
}

/// Returns words such as "500 held-out notes", or "900 of 2000 held-out cases".
std::string judged_notes(const TaskConfig& task, const JudgedScores& scores) {
  const TaskMeasure& model = scores.model;
  std::string count = std::to_string(model.cases);
  if (scores.sampled_from > 0) count += fmt::format(" of {}", scores.sampled_from);
  const bool has_cases = model.cases < model.notes || !task.fields.empty();
  return fmt::format("{} {}{}{}", count, scores.are_heldout ? "held-out " : "",
                     has_cases ? "case" : "note", count == "1" ? "" : "s");
}

std::string score_finding(const TaskConfig& task, const JudgedScores& scores) {
  const TaskMeasure& model = scores.model;
  std::string text =
      fmt::format("The model's {} is {} on {}", model.name,
                  estimate_text(count_layout(task).kind, model), judged_notes(task, scores));
  if (!task.labels.empty())
    text += fmt::format(", where guessing gives {:.1f} %", 100 * model.chance);
  return text;
}

std::string change_finding(const TaskMeasure& start, const TaskMeasure& model,
                           const ScoreGain& gain, const std::string& basis) {
  const char* verb = gain.is_better() ? "rose" : "fell";
  return fmt::format("{} {} from {:.1f} % ({}) to {:.1f} % on {}{}", model.name,
                     gain.is_clear() ? verb : "went", 100 * start.value, start.model,
                     100 * model.value, basis, doubt_about(gain));
}

std::string baseline_findings(std::span<const TaskMeasure> baselines,
                              std::span<const ScoreGain> gains) {
  std::vector<std::string> beaten, unbeaten;
  for (std::size_t i = 0; i < baselines.size(); ++i) {
    std::vector<std::string>& names = gains[i].is_better() ? beaten : unbeaten;
    names.push_back(fmt::format("{} ({:.1f} %)", baselines[i].model, 100 * baselines[i].value));
  }
  std::string text;
  if (!beaten.empty()) text += ". It beats " + word_list(beaten, "and");
  if (!unbeaten.empty()) text += ". It does not clearly beat " + word_list(unbeaten, "or");
  return text;
}

std::string content_finding(const AnswerContent& content, const AnswerContent* of_start) {
  std::string text = ". Its content score, which weights rare words, ";
  if (of_start == nullptr) {
    text += "is";
  } else {
    const auto as_printed = [](const Estimate& score) { return std::round(1000 * score.value); };
    const bool has_less = as_printed(content.score) < as_printed(of_start->score);
    text +=
        fmt::format("{} from {:.1f} % to", has_less ? "fell" : "went", 100 * of_start->score.value);
  }
  return text + fmt::format(" {:.1f} % ({:.1f} % by chance, on other patients' answers)",
                            100 * content.score.value, 100 * content.against_others);
}

std::string answer_counts(const AnswerContent& content, std::size_t answers) {
  std::string text = fmt::format(". Exact matches: {} of {}", content.exact_matches, answers);
  if (content.valid_json)
    text += fmt::format(". Valid JSON: {} of {}", *content.valid_json, answers);
  if (content.blank_references > 0) {
    text += fmt::format(". Blank references, which mean \"none\": {} of {}",
                        content.blank_references, answers);
  }
  return text;
}

}  // namespace

std::string Judgement::sentence() const {
  return is_comparison ? fmt::format("{}: {}.", verdict_opening(outcome), finding) : finding + '.';
}

std::string unknown_answers_remark(std::size_t count) {
  if (count == 0) return {};
  return fmt::format(". Inputs that are left out because their answer is blank or unknown: {}",
                     count);
}

std::string doubt_about(const ScoreGain& gain) {
  if (gain.is_clear()) return {};
  if (gain.has_enough_patients()) return ", which is within the noise";
  return fmt::format(", but a comparison needs at least {} patients", least_judged_patients);
}

Judgement judge(const TaskConfig& task, const JudgedScores& scores) {
  const TaskMeasure& model = scores.model;
  TrainingGains gains{.task_measure = count_layout(task).kind};
  for (const TaskMeasure& baseline : model.baselines)
    gains.over_baselines.push_back(paired_gain(model, baseline));
  const AnswerContent* start_content =
      scores.start && scores.start->content ? &*scores.start->content : nullptr;
  const bool is_prose = model.content && model.content->kind == AnswerKind::prose;
  gains.has_less_content = is_prose && start_content != nullptr &&
                           model.content->score.value < start_content->score.value;
  std::string finding;
  if (scores.start) {
    const ScoreGain gain = paired_gain(model, *scores.start);
    if (!scores.is_start_lost) gains.over_start = gain;
    finding = change_finding(*scores.start, model, gain, judged_notes(task, scores));
  } else {
    finding = score_finding(task, scores);
  }
  const TrainingOutcome by_measure = outcome_of(gains);
  gains.has_higher_loss = scores.higher_loss.has_value();
  const TrainingOutcome outcome = outcome_of(gains);
  const bool is_by_loss = outcome != by_measure;
  if (is_by_loss && scores.higher_loss) {
    finding = fmt::format("the run's held-out loss rose from {:.4f} to {:.4f}, and {}",
                          scores.higher_loss->before, scores.higher_loss->after, finding);
  }
  finding += baseline_findings(model.baselines, gains.over_baselines);
  if (model.content) {
    if (is_prose) finding += content_finding(*model.content, start_content);
    finding += answer_counts(*model.content, model.cases);
  }
  finding += unknown_answers_remark(scores.unknown_answers);
  if (scores.is_start_lost) finding += lost_start_remark;
  if (model.warning) finding += ". Warning: " + model.warning->text;
  return {outcome, std::move(finding), scores.start.has_value(), is_by_loss};
}

}  // namespace hippocrypt::task
