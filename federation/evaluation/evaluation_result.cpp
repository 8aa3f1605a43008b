#include "federation/evaluation/evaluation_result.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/text_table.hpp"
#include "federation/common/parts/parts.hpp"
#include "federation/evaluation/patient_counts.hpp"
#include "task/config/verdict_rule.hpp"

namespace hippocrypt::federation {
namespace {

std::string scoring_hospitals(const EvaluatedRound& evaluated) {
  return fmt::format("{} hospital{}", evaluated.scored_by, evaluated.scored_by == 1 ? "" : "s");
}

PublishedScore published(const EvaluationResult& result, const task::Estimate& score) {
  const double scale = result.layout.kind == task::CountKind::loss ? result.settings.clip : 1;
  if (score.high - score.low > scale / 2) return {score.name, std::nullopt};
  return {score.name, score};
}

std::vector<PublishedScore> all_published(const EvaluationResult& result,
                                          const std::vector<task::Estimate>& estimates) {
  std::vector<PublishedScore> scores;
  scores.reserve(estimates.size());
  for (const task::Estimate& one : estimates) scores.push_back(published(result, one));
  return scores;
}

/// Returns nothing if the evaluation has no content score, or if the noise hides it.
std::optional<task::Estimate> content_score(const EvaluationResult& result,
                                            const EvaluatedRound* evaluated) {
  if (!result.layout.has_content || evaluated == nullptr) return std::nullopt;
  return result.scores_of(*evaluated).back().estimate;
}

struct ContentChange {
  std::optional<task::Estimate> before, after;

  bool is_loss() const { return before && after && after->value < before->value; }
};

std::string content_sentence(const EvaluationResult& result, const ContentChange& content) {
  const auto& [before, after] = content;
  if (!after) return {};
  const task::CountKind kind = result.layout.kind;
  return fmt::format(" The {} {} {}.", after->name,
                     before ? "went from " + estimate_text(kind, *before) + " to" : "is",
                     estimate_text(kind, *after));
}

std::string comparison_sentence(const EvaluationResult& result, const EvaluatedRound& first,
                                const EvaluatedRound& last, const ContentChange& content) {
  const task::CountKind kind = result.layout.kind;
  const task::Estimate before = result.measure_of(first), after = result.measure_of(last);
  const auto& [lower, higher] = std::ranges::minmax(before, after, {}, &task::Estimate::value);
  // The noise on the two scores is independent, so their facing half-intervals add up in squares.
  const double margin = std::hypot(lower.high - lower.value, higher.value - higher.low);
  const auto gain = task::ScoreGain::around(gain_of(kind, before, after), margin);
  const bool are_alike = first.has_hospitals_of(last);
  task::TrainingGains gains{.task_measure = kind, .has_less_content = content.is_loss()};
  if (are_alike) gains.over_start = gain;
  const task::TrainingOutcome outcome = outcome_of(gains);
  // Only a hospital's own verdict also compares with the task's baselines.
  const bool lacks_baselines = are_alike && gain.is_better() && !gains.has_less_content &&
                               outcome != task::TrainingOutcome::helped;
  const char* opening = lacks_baselines ? "The score rose" : verdict_opening(outcome);
  return fmt::format("{}: {} went from {} to {}{}.", opening, after.name,
                     estimate_text(kind, before), estimate_text(kind, after),
                     are_alike ? " at " + scoring_hospitals(last)
                               : ", but not all hospitals took part in both evaluations");
}

std::string measure_sentence(const EvaluationResult& result, const EvaluatedRound& last,
                             const ContentChange& content) {
  const PublishedScore after = result.scores_of(last).front();
  if (!after.estimate) {
    return "The noise hides the joint score, because too few patients were scored; each hospital's "
           "`eval` gives its own.";
  }
  const EvaluatedRound* first = result.before();
  if (first != nullptr && !result.starts_untrained && result.scores_of(*first).front().estimate)
    return comparison_sentence(result, *first, last, content);
  return fmt::format("The adapter's {} is {} at {}.", after.name, result.score_text(after),
                     scoring_hospitals(last));
}

std::string field_sentences(const EvaluationResult& result, const EvaluatedRound& last) {
  constexpr std::size_t most_named = 12;
  const std::vector<PublishedField> fields = result.fields_of(last);
  std::string text;
  std::vector<std::string> hidden;
  for (const auto& [name, own, part] : fields) {
    if (own.estimate) {
      text += fmt::format(" The {} for {} is {}.", own.name, name, result.score_text(own));
    } else {
      hidden.push_back(name);
    }
  }
  if (fields.size() > most_named) {
    return fmt::format(" The model card gives the scores of {} of the {} fields.",
                       fields.size() - hidden.size(), fields.size());
  }
  if (!hidden.empty()) text += fmt::format(" No score is given for {}.", word_list(hidden, "or"));
  return text;
}

}  // namespace

EvaluationResult EvaluationResult::of(const FederationConfig& config) {
  return {config.evaluation,
          config.evaluation.counts_patients() ? task::CountLayout{} : config.evaluation_layout(),
          to_string(config.privacy.unit),
          config.privacy.delta,
          config.training_rounds(),
          {},
          config.hospitals.size(),
          !Parts{config}.readout().answers_untrained,
          type_of(config.task).has_free_answers && !config.evaluation.counts_patients()};
}

task::NoisyCounts EvaluationResult::counts_of(const EvaluatedRound& evaluated) const {
  return {layout, evaluated.counts,
          settings.noise_multiplier * settings.clip * std::sqrt(evaluated.scored_by), settings.clip,
          settings.count_after(rounds_planned)};
}

task::Estimate EvaluationResult::measure_of(const EvaluatedRound& evaluated) const {
  return estimates_of(counts_of(evaluated)).front();
}

const EvaluatedRound* EvaluationResult::find(std::uint32_t round) const {
  const auto found = std::ranges::find(history.rounds, round, &EvaluatedRound::round);
  return found == history.rounds.end() ? nullptr : &*found;
}

std::string EvaluationResult::time_of(const EvaluatedRound& evaluated) const {
  if (settings.only) return "of the adapter";
  return evaluated.round == 0 ? "before training" : fmt::format("after round {}", evaluated.round);
}

std::vector<PublishedScore> EvaluationResult::scores_of(const EvaluatedRound& evaluated) const {
  return all_published(*this, estimates_of(counts_of(evaluated)));
}

std::vector<PublishedScore> EvaluationResult::label_scores_of(
    const EvaluatedRound& evaluated) const {
  return all_published(*this, label_estimates(counts_of(evaluated)));
}

std::vector<PublishedField> EvaluationResult::fields_of(const EvaluatedRound& evaluated) const {
  std::vector<PublishedField> fields;
  for (const task::NoisyCounts& counts : counts_by_field(counts_of(evaluated))) {
    PublishedField field{counts.layout.name, published(*this, field_score(counts)),
                         published(*this, estimates_of(counts).front())};
    if (!field.own.estimate) field.part.estimate.reset();
    fields.push_back(std::move(field));
  }
  return fields;
}

std::string EvaluationResult::score_text(const PublishedScore& score) const {
  return score.estimate ? estimate_text(layout.kind, *score.estimate) : "hidden by noise";
}

std::string EvaluationResult::line_of(const EvaluatedRound& evaluated) const {
  if (settings.counts_patients()) return unit + "s were counted at " + scoring_hospitals(evaluated);
  return fmt::format("{} {}: {} at {}", measure_name(layout.kind), time_of(evaluated),
                     score_text(scores_of(evaluated).front()), scoring_hospitals(evaluated));
}

std::string EvaluationResult::verdict() const {
  if (settings.counts_patients()) return count_verdict(*this);
  const EvaluatedRound *first = before(), *last = after();
  if (last == nullptr) return "The final adapter has no score; the hospitals' logs say why.";
  const ContentChange content{content_score(*this, first), content_score(*this, last)};
  std::string text = measure_sentence(*this, *last, content) + content_sentence(*this, content) +
                     field_sentences(*this, *last);
  if (scores_items && scores_of(*last).front().estimate)
    text += " Any codes, lists and JSON count in ROUGE-L by the F1 of their whole items.";
  if (has_stopped_early()) {
    text += fmt::format(" The run stopped early, after {} of {} rounds.", history.rounds_trained,
                        rounds_planned);
  }
  if (history.kept_round != rounds_planned)
    text += fmt::format(" The adapter is that of round {}, which scored best.", history.kept_round);
  return text;
}

}  // namespace hippocrypt::federation
