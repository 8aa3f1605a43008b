#include "app/training/judge_run.hpp"

#include <fmt/format.h>

#include <cmath>
#include <map>
#include <optional>

#include "app/planning/verdict_forecast.hpp"
#include "app/training/heldout_sample.hpp"
#include "app/training/likely_cause.hpp"
#include "base/allocation.hpp"
#include "base/text_table.hpp"
#include "common/without_exceptions.hpp"
#include "inference/scoring/error_list.hpp"
#include "inference/scoring/evaluation.hpp"
#include "model/files/hospital_part.hpp"
#include "records/runs/verdict.hpp"

namespace hippocrypt::app {
namespace {

/// A run keeps no loss of single notes, so this is assumed for the change of one token's loss.
constexpr double token_change_variance = 1.5 * 1.5;

/// Holds a verdict whose sentence is still only the clause with the figures.
using Finding = Verdict;

const char* outcome_of_gain(double gain, double margin) {
  if (std::abs(gain) <= margin) return Verdict::unclear;
  return gain > 0 ? Verdict::helped : Verdict::worse;
}

std::string change_clause(const Finding& finding, const std::string& before,
                          const std::string& after, const std::string& basis) {
  const bool is_clear = finding.outcome != Verdict::unclear;
  const char* verb = finding.after > finding.before ? "rose" : "fell";
  return fmt::format("{} {} from {} to {} on {}{}", finding.measure, is_clear ? verb : "went",
                     before, after, basis, is_clear ? "" : ", which is within the noise");
}

std::string heldout_count(std::uint64_t count, bool are_windows) {
  const char* ending = count == 1 ? "" : "s";
  return are_windows ? fmt::format("{} window{} of held-out notes", count, ending)
                     : fmt::format("{} held-out note{}", count, ending);
}

/// Compares the mean losses of the hospitals that know both, with a margin of two standard errors.
std::optional<Finding> compare_losses(const FinishedRun& run) {
  Finding finding{.measure = Verdict::loss_measure};
  double variance = 0, count = 0;
  std::size_t harmed = 0;
  for (const federation::HospitalRecord& hospital : run.result.record.hospitals) {
    const auto size = run.result.heldout.find(hospital.name);
    const double gain = hospital.loss_before - hospital.loss_after;
    if (size == run.result.heldout.end() || !std::isfinite(gain)) continue;
    const double own_variance =
        token_change_variance / static_cast<double>(size->second.learned_tokens);
    finding.before += hospital.loss_before;
    finding.after += hospital.loss_after;
    finding.notes += size->second.sequences;
    variance += own_variance;
    harmed += gain < -2 * std::sqrt(own_variance) ? 1U : 0U;
    ++count;
  }
  if (finding.notes == 0) return std::nullopt;
  finding.outcome = outcome_of_gain(finding.before - finding.after, 2 * std::sqrt(variance));
  finding.before /= count;
  finding.after /= count;
  std::string basis = heldout_count(
      finding.notes, run.config.task.is_declared() && !run.config.task.writes_answers());
  if (count > 1) basis += fmt::format(" of {:.0f} hospitals", count);
  const char* start = run.first_adapter.empty() ? "" : " (starting adapter)";
  finding.sentence = "the " + change_clause(finding, fmt::format("{:.4f}{}", finding.before, start),
                                            fmt::format("{:.4f}", finding.after), basis);
  if (harmed > 0 && finding.outcome != Verdict::worse) {
    finding.sentence += fmt::format(", but it rose at {} of the hospitals", harmed);
  }
  // Clipped gradients make a head overconfident, so its loss can rise while its answers improve.
  if (run.config.has_head() && finding.outcome == Verdict::worse)
    finding.outcome = Verdict::unclear;
  return finding;
}

/// Draws `sample` if it is empty. The backend is local: requests would show a blind server how
/// long the notes and the answers are.
Result<task::TaskMeasure> measure_locally(const FinishedRun& run,
                                          const std::filesystem::path& adapter, const char* title,
                                          HeldoutSample& sample, ModelExamples& examples,
                                          RunChannel& channel) {
  const federation::FederationConfig& config = run.config;
  if (channel.stop()) return Error{Errc::cancelled, "stopped by the user"};
  channel.monitor().show("opening the model");
  HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                 ModelSession::of_run(config, adapter, channel.stop(), run.resources.engine));
  if (sample.notes.empty()) {
    HIPPOCRYPT_TRY(sample, sample_heldout_notes(*run.resources.notes, run.hospitals, *session));
  }
  if (sample.notes.empty()) {
    return Error{Errc::out_of_range, "no held-out note has an answer and is short enough"};
  }
  ProgressListener& progress = channel.monitor().stages();
  progress.begin(fmt::format("{} {}", task_measure_name(config.task), title), sample.cases);
  const std::vector<ComparedAnswer> earlier = examples.answers;
  HIPPOCRYPT_TRY(const auto measure, task_measure(session, config.task, sample.notes, progress,
                                                  channel.stop(), &examples));
  if (adapter != run.first_adapter) {
    add_answers_before(earlier, examples);
    const Status saved = save_examples(run.result.run_folder, examples);
    if (!saved) channel.note(Notice::warning("not_saved", saved.error().detail));
  }
  progress.end(fmt::format("{:.1f} %", 100 * measure.value));
  return measure;
}

bool began_with_new_head(const FinishedRun& run) {
  // A list of terms answers without training, so there is something to beat.
  return run.config.has_head() && run.first_adapter.empty() && run.config.task.terms->empty();
}

/// Returns words such as "500 held-out notes", or "900 of 2000 held-out cases".
std::string scored_count(const task::TaskConfig& task, const HeldoutSample& sample,
                         const task::TaskMeasure& score) {
  const bool is_part = !task.labels.empty() && sample.cases < sample.available_cases;
  const std::size_t all = is_part ? sample.available_cases : score.cases;
  return fmt::format("{}{} held-out {}{}", is_part ? fmt::format("{} of ", score.cases) : "", all,
                     score.cases < score.notes || !task.fields.empty() ? "case" : "note",
                     all == 1 ? "" : "s");
}

void add_field_scores(const task::TaskMeasure& score, Finding& finding) {
  std::map<std::string, std::vector<std::string>> clauses;
  for (const task::FieldMeasure& one : score.fields) {
    clauses[one.name].push_back(fmt::format("{:.1f} % for {}", 100 * one.value, one.field));
    finding.fields[one.field] = {one.name, one.value};
  }
  for (const auto& [name, own] : clauses)
    finding.sentence += fmt::format(". Its {} is {}", name, word_list(own, "and"));
  if (score.unlisted > 0) {
    finding.sentence +=
        fmt::format(". That counts {} blank or unlisted values as errors, which the {} leaves out",
                    score.unlisted, score.name);
  }
}

/// Beating an untrained head proves nothing, so a new head only gets its score.
std::string score_clause(const federation::FederationConfig& config, const task::TaskMeasure& score,
                         const std::string& basis) {
  return fmt::format("The model's {} is {:.1f} % ({:.1f} to {:.1f}) on {}{}",
                     task_measure_name(config.task), 100 * score.value, 100 * score.low,
                     100 * score.high, basis,
                     config.task.labels.empty()
                         ? ""
                         : fmt::format(", where guessing gives {:.1f} %", 100 * score.chance));
}

const char* name_of_start(const FinishedRun& run) {
  if (!run.first_adapter.empty()) return "starting adapter";
  return run.config.task.terms->empty() ? "base model" : "list alone";
}

/// Training has helped only if the model beats both its start and every baseline.
void judge_with_baselines(const task::TaskMeasure& before, const task::TaskMeasure& after,
                          const char* start, const std::string& basis, Finding& finding) {
  if (is_clearly_better(after, before)) finding.outcome = Verdict::helped;
  if (is_clearly_better(before, after)) finding.outcome = Verdict::worse;
  finding.sentence = change_clause(finding, fmt::format("{:.1f} % ({})", 100 * before.value, start),
                                   fmt::format("{:.1f} %", 100 * after.value), basis);
  std::vector<std::string> beaten, unbeaten;
  for (const task::TaskMeasure& baseline : after.baselines) {
    (is_clearly_better(after, baseline) ? beaten : unbeaten)
        .push_back(fmt::format("{} ({:.1f} %)", baseline.model, 100 * baseline.value));
  }
  if (!beaten.empty()) finding.sentence += ". It beats " + word_list(beaten, "and");
  if (!unbeaten.empty()) {
    finding.sentence += ". It does not clearly beat " + word_list(unbeaten, "or");
    if (finding.outcome == Verdict::helped) finding.outcome = Verdict::unclear;
  }
  if (after.warning) finding.sentence += ". Warning: " + after.warning->text;
}

Result<Finding> compare_task_measures(const FinishedRun& run, RunChannel& channel) {
  HeldoutSample sample;
  ModelExamples examples;
  // An untrained head finds no fact, and its one constant label would lose even to guessing.
  const bool has_new_head = began_with_new_head(run);
  task::TaskMeasure before;
  if (!has_new_head) {
    HIPPOCRYPT_TRY(before,
                   measure_locally(run, run.first_adapter, "before", sample, examples, channel));
  }
  HIPPOCRYPT_TRY(const auto after, measure_locally(run, run.result.run_folder / "adapter", "after",
                                                   sample, examples, channel));
  if (has_new_head) before.value = before.low = before.high = after.chance;
  Finding finding{.measure = task_measure_name(run.config.task),
                  .before = before.value,
                  .after = after.value,
                  .notes = after.notes};
  // The interval of a difference is derived from the halves of both intervals that face each other.
  const task::TaskMeasure& lower = after.value > before.value ? before : after;
  const task::TaskMeasure& higher = after.value > before.value ? after : before;
  const double margin = std::hypot(lower.high - lower.value, higher.value - higher.low);
  const std::string basis = scored_count(run.config.task, sample, after);
  if (has_new_head) {
    finding.sentence = score_clause(run.config, after, basis);
  } else if (!after.baselines.empty()) {
    judge_with_baselines(before, after, name_of_start(run), basis, finding);
    if (after.warning) channel.note(*after.warning);
  } else {
    if (after.patients >= task::least_judged_patients)
      finding.outcome = outcome_of_gain(after.value - before.value, margin);
    finding.sentence =
        change_clause(finding, fmt::format("{:.1f} % ({})", 100 * before.value, name_of_start(run)),
                      fmt::format("{:.1f} %", 100 * after.value), basis);
  }
  add_field_scores(after, finding);
  const auto& record = run.result.record;
  const std::string hospital = record.hospitals.size() == 1 ? record.hospitals.front().name : "";
  channel.tell(events::MetricValue{hospital, 0, finding.measure, before.value});
  channel.tell(events::MetricValue{hospital, record.rounds, finding.measure, after.value});
  return finding;
}

/// Completes the sentence and saves the verdict, whose likely cause it returns.
std::string keep_finding(const FinishedRun& run, Finding finding, const Finding& loss,
                         RunChannel& channel) {
  std::string opening = "It is unclear whether training helped";
  if (finding.outcome == Verdict::helped) opening = "Training helped";
  if (finding.outcome == Verdict::worse) {
    opening = "Training made the model worse";
    finding.likely_cause = likely_cause(run.config, run.result, loss.before, loss.after);
  }
  const bool is_only_score = began_with_new_head(run) && !finding.is_of_loss();
  if (!is_only_score) finding.sentence.insert(0, opening + ": ");
  finding.sentence += '.';
  if (task_measure_name(run.config.task)) finding.evaluation = run.config.task.type;
  const Status saved = save_verdict(run.result.run_folder, finding);
  if (!saved)
    channel.note(Notice::warning(
        "not_saved", finding.sentence + " This was not saved: " + saved.error().detail));
  return finding.likely_cause;
}

/// The loss of a run with a list shows only how well the head agrees with that list.
void judge_with_list(const FinishedRun& run, const Finding& loss, RunChannel& channel) {
  Finding unscored = loss;
  unscored.outcome = Verdict::unclear;
  unscored.sentence = fmt::format(
      "The model has learned from the list's matches, and a score needs annotated notes. To get "
      "fifty, write suggestions with `hippocrypt extract NOTES --run {0} --format label-studio -o "
      "tasks.json`, correct those of fifty held-out or new patients, and run `hippocrypt eval "
      "extraction --run {0} --data EXPORT`.",
      run.result.run_folder.filename().string());
  if (const Status saved = save_verdict(run.result.run_folder, unscored); !saved)
    channel.note(Notice::warning("not_saved", saved.error().detail));
  const auto has_annotations = [&run](std::size_t hospital) {
    const auto heldout = run.resources.notes->heldout(hospital);
    return heldout && std::ranges::any_of(*heldout, &notes::Note::has_facts);
  };
  if (std::ranges::none_of(run.hospitals, has_annotations)) return;
  const auto found = without_exceptions([&] { return compare_task_measures(run, channel); });
  if (found) {
    keep_finding(run, *found, loss, channel);
  } else if (!channel.stop()) {
    channel.note(
        Notice::warning("not_measured", "F1 could not be measured: " + found.error().detail));
  }
}

/// Returns the finding in the task's measure, or that of the loss with the reason.
Finding judge_task(const FinishedRun& run, const Finding& loss, RunChannel& channel) {
  const std::string measure = task_measure_name(run.config.task);
  Finding by_loss = loss;
  // The loss also falls when a model learns to give everybody the same answer.
  if (run.config.task.writes_answers() && loss.outcome == Verdict::helped)
    by_loss.outcome = Verdict::unclear;
  by_loss.sentence += "; " + measure + " was not measured";
  if (const std::string obstacle = verdict_obstacle(run.config); !obstacle.empty()) {
    by_loss.sentence += ", as it " + obstacle;
    return by_loss;
  }
  keep_finding(run, by_loss, loss, channel);  // This one remains if the process is killed.
  return_freed_memory();
  auto found = without_exceptions([&] { return compare_task_measures(run, channel); });
  if (!found) {
    if (!channel.stop())
      channel.note(Notice::warning("not_measured",
                                   measure + " could not be measured: " + found.error().detail));
    return by_loss;
  }
  // A model that could not do the task at the start shows its damage only in the loss.
  if (found->outcome != Verdict::unclear || loss.outcome != Verdict::worse) return *found;
  by_loss.sentence = loss.sentence + ", and " + found->sentence;
  return by_loss;
}

}  // namespace

void judge_run(const FinishedRun& run, RunChannel& channel) {
  // A hospital that joins a finished run again has trained nothing, and keeps what it has.
  // One without held-out notes has been warned already.
  const auto has_notes = [](const auto& entry) { return entry.second.sequences > 0; };
  if (std::ranges::none_of(run.result.heldout, has_notes)) return;
  const std::optional<Finding> loss = compare_losses(run);
  if (!loss) {
    return channel.note(Notice::warning(
        "not_measured",
        "the run has no finite held-out loss to compare; " +
            likely_cause(run.config, run.result, events::unknown, events::unknown)));
  }
  if (!run.config.task.terms->empty()) return judge_with_list(run, *loss, channel);
  const Finding finding =
      task_measure_name(run.config.task) ? judge_task(run, *loss, channel) : *loss;
  const std::string cause = keep_finding(run, finding, *loss, channel);
  if (cause.empty()) return;
  channel.note(Notice::warning(
      "result_worse", "the result is worse than the start: " + finding.sentence + "; " + cause));
}

}  // namespace hippocrypt::app
