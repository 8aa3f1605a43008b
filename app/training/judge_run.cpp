#include "app/training/judge_run.hpp"

#include <fmt/format.h>

#include <cmath>
#include <map>
#include <optional>

#include "app/common/without_exceptions.hpp"
#include "app/inference/scoring/error_list.hpp"
#include "app/inference/scoring/evaluation.hpp"
#include "app/planning/verdict_forecast.hpp"
#include "app/records/runs/run_result.hpp"
#include "app/records/runs/verdict.hpp"
#include "app/training/heldout_sample.hpp"
#include "app/training/likely_cause.hpp"
#include "app/training/verdict_remarks.hpp"
#include "base/allocation.hpp"
#include "base/text_table.hpp"
#include "federation/common/parts/parts.hpp"
#include "model/files/hospital_part.hpp"
#include "model/transformer/prompt_store.hpp"
#include "task/scoring/loss_judgement.hpp"

namespace hippocrypt::app {
namespace {

/// A run keeps no loss of single notes, so this is assumed for the change of one token's loss.
constexpr double token_change_variance = 1.5 * 1.5;
constexpr std::size_t most_named_hospitals = 3;
/// The scores of more hospitals would not fit into the verdict's file.
constexpr std::size_t most_scored_hospitals = 300;

struct Finding {
  task::Judgement judgement = {};
  Verdict figures = {};     ///< gets its outcome and its sentence when it is saved
  std::string remark = {};  ///< follows that sentence

  bool is_worse() const { return judgement.outcome == task::TrainingOutcome::worse; }
};

bool began_without_answers(const FinishedRun& run) {
  return run.start.adapter.empty() && !federation::Parts{run.config}.readout().answers_untrained;
}

bool began_with_new_head(const FinishedRun& run) {
  // A list of terms answers without training, so there is something to beat.
  return began_without_answers(run) && run.config.task.terms->empty();
}

/// Says on how many notes or windows the loss was measured, and of how many these are a sample.
std::string heldout_count(const FinishedRun& run, std::uint64_t count, bool are_windows) {
  std::uint64_t all = count;
  for (const auto& [hospital, heldout] : run.result.heldout) all += heldout.left_out;
  const char* ending = all == 1 ? "" : "s";
  const std::string counted = are_windows
                                  ? fmt::format("{} window{} of held-out notes", all, ending)
                                  : fmt::format("{} held-out note{}", all, ending);
  if (all == count) return counted;
  return fmt::format("a random sample of {} of {}", count, counted);
}

task::Judgement judge_loss(const FinishedRun& run, const Verdict& loss, const task::ScoreGain& gain,
                           const std::string& basis) {
  task::TrainingGains gains{.task_measure = count_layout(run.config.task).kind};
  const bool misleads =
      gain.is_worse() && !federation::Parts{run.config}.readout().loss_ranks_models;
  if (!misleads && !began_with_new_head(run) && !run.start.is_lost) gains.over_start = gain;
  const char* verb = gain.is_better() ? "fell" : "rose";
  return {outcome_of(gains), fmt::format("the {} {} from {:.4f} ({}) to {:.4f} on {}{}",
                                         loss.measure, gain.is_clear() ? verb : "went", loss.before,
                                         loss.compared_with, loss.after, basis, doubt_about(gain))};
}

/// Compares the mean losses of the hospitals that know both, with a margin of two standard errors.
std::optional<Finding> compare_losses(const FinishedRun& run) {
  const task::TaskConfig& task = run.config.task;
  Verdict loss{.measure = Verdict::loss_measure};
  double variance = 0, count = 0;
  std::vector<std::string> harmed;
  for (const federation::HospitalRecord& hospital : run.result.record.hospitals) {
    const auto size = run.result.heldout.find(hospital.name);
    const double gain = hospital.loss_before - hospital.loss_after;
    if (size == run.result.heldout.end() || !std::isfinite(gain)) continue;
    const double own_variance =
        token_change_variance / static_cast<double>(size->second.learned_tokens);
    loss.before += hospital.loss_before;
    loss.after += hospital.loss_after;
    loss.notes += size->second.sequences;
    variance += own_variance;
    if (task::ScoreGain::around(gain, 2 * std::sqrt(own_variance)).is_worse())
      harmed.push_back(hospital.name);
    ++count;
  }
  if (loss.notes == 0) return std::nullopt;
  loss.before /= count;
  loss.after /= count;
  loss.compared_with = began_without_answers(run) ? "untrained head" : run.start.name(task);
  const auto gain =
      task::ScoreGain::around(loss.before - loss.after, 2 * std::sqrt(variance) / count);
  std::string basis =
      heldout_count(run, loss.notes, task.is_declared() && type_of(task).has_windows);
  if (count > 1) basis += fmt::format(" of {:.0f} hospitals", count);
  task::Judgement judgement = judge_loss(run, loss, gain, basis);
  if (!harmed.empty() && !gain.is_worse()) {
    judgement.finding += fmt::format(", but it rose at {} of the hospitals", harmed.size());
    if (harmed.size() <= most_named_hospitals)
      judgement.finding += " (" + word_list(harmed, "and") + ')';
  }
  if (run.start.is_lost) judgement.finding += task::lost_start_remark;
  return Finding{std::move(judgement), std::move(loss)};
}

/// Returns nothing unless every hospital with held-out notes has the losses of its patients.
std::optional<Finding> compare_patient_losses(const FinishedRun& run, const Finding& of_means) {
  std::vector<task::PatientLosses> patients;
  for (const auto& [hospital, heldout] : run.result.heldout) {
    if (heldout.sequences > 0 && heldout.patients.empty()) return std::nullopt;
    patients.insert(patients.end(), heldout.patients.begin(), heldout.patients.end());
  }
  Verdict loss = of_means.figures;
  const task::SummedLosses sum = task::sum_of_answers(patients);
  loss.before = sum.before / static_cast<double>(sum.tokens);
  loss.after = sum.after / static_cast<double>(sum.tokens);
  const std::string basis = heldout_count(run, loss.notes, type_of(run.config.task).has_windows);
  return Finding{task::judge_losses(patients, loss.compared_with, basis, run.start.is_lost), loss};
}

/// Holds what the measurements before and after training have in common.
struct SharedScoring {
  HeldoutSample sample;
  ModelExamples examples;
  std::shared_ptr<model::PromptStore> prompts;
};

std::filesystem::path prompt_folder(const FinishedRun& run) {
  const std::filesystem::path& cache = run.config.training.cache;
  return cache.empty() ? run.result.run_folder : cache;
}

/// Draws the sample if it is empty. The backend is local: requests would show a blind server how
/// long the notes and the answers are.
Result<task::TaskMeasure> measure_locally(const FinishedRun& run,
                                          const std::filesystem::path& adapter, const char* title,
                                          SharedScoring& shared, RunChannel& channel) {
  const federation::FederationConfig& config = run.config;
  auto& [sample, examples, prompts] = shared;
  if (channel.stop()) return Error{Errc::cancelled, "stopped by the user"};
  channel.monitor().show("opening the model");
  HIPPOCRYPT_TRY(const std::shared_ptr<ModelSession> session,
                 ModelSession::of_run(config, adapter, channel.stop(), run.resources.engine));
  if (!prompts && federation::Parts{config}.last_stage().skips_inputs)
    prompts = std::make_shared<model::PromptStore>(session->config(), prompt_folder(run));
  session->use_prompt_store(prompts);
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
                                                  channel.stop(), &examples, sample.hospitals));
  if (adapter != run.start.adapter) {
    add_answers_before(earlier, examples);
    const Status saved = save_examples(run.result.run_folder, examples);
    if (!saved) channel.note(Notice::warning("not_saved", saved.error().detail));
  }
  progress.end(fmt::format("{:.1f} %", 100 * measure.value));
  return measure;
}

void add_field_scores(const task::TaskMeasure& score, Finding& finding) {
  std::map<std::string, std::vector<std::string>> clauses;
  for (const task::FieldMeasure& one : score.fields) {
    clauses[one.name].push_back(fmt::format("{:.1f} % for {}", 100 * one.value, one.field));
    finding.figures.fields[one.field] = {one.name, one.value};
  }
  for (const auto& [name, own] : clauses)
    finding.judgement.finding += fmt::format(". Its {} is {}", name, word_list(own, "and"));
  if (score.unlisted > 0) {
    finding.judgement.finding +=
        fmt::format(". That counts {} blank or unlisted values as errors, which the {} leaves out",
                    score.unlisted, score.name);
  }
}

void add_content_scores(const task::JudgedScores& scores, Verdict& figures) {
  const auto& content = scores.model.content;
  if (!content) return;
  const auto share = [&scores](std::size_t answers) {
    return static_cast<double>(answers) / static_cast<double>(scores.model.cases);
  };
  figures.content = {{"after", content->score.value},
                     {"against_other_patients", content->against_others},
                     {"exact_matches", share(content->exact_matches)}};
  if (content->valid_json) figures.content["valid_json"] = share(*content->valid_json);
  if (scores.start && scores.start->content)
    figures.content["before"] = scores.start->content->score.value;
}

std::size_t unknown_answers_of(const FinishedRun& run) {
  std::size_t of_own_files = 0, of_pools = 0;
  for (const std::size_t hospital : run.hospitals) {
    const auto own = run.resources.notes->of(hospital);
    const std::size_t count = own ? task::count_unknown_answers((*own)->file.report) : 0;
    // Hospitals that were dealt their notes all have the same report.
    if (run.config.hospitals[hospital].deal.pool.empty()) {
      of_own_files += count;
    } else {
      of_pools = count;
    }
  }
  return of_own_files + of_pools;
}

Result<task::JudgedScores> measure_start_and_result(const FinishedRun& run, RunChannel& channel) {
  SharedScoring shared;
  const HeldoutSample& sample = shared.sample;
  task::JudgedScores scores{
      .model = {}, .is_start_lost = run.start.is_lost, .unknown_answers = unknown_answers_of(run)};
  // Beating an untrained head proves nothing, unless it answers by the names of its labels.
  if (!began_with_new_head(run) || run.config.task.matches_names()) {
    task::TaskMeasure& start = scores.start.emplace();
    HIPPOCRYPT_TRY(start, measure_locally(run, run.start.adapter, "before", shared, channel));
    start.model = run.start.name(run.config.task);
  }
  HIPPOCRYPT_TRY(scores.model,
                 measure_locally(run, run.result.run_folder / "adapter", "after", shared, channel));
  if (!run.config.task.labels.empty() && sample.cases < sample.available_cases)
    scores.sampled_from = sample.available_cases;
  return scores;
}

Result<Finding> compare_task_measures(const FinishedRun& run, const Finding& loss,
                                      RunChannel& channel) {
  HIPPOCRYPT_TRY(task::JudgedScores scores, measure_start_and_result(run, channel));
  if (loss.is_worse())
    scores.higher_loss = task::LossChange{loss.figures.before, loss.figures.after};
  const task::TaskMeasure& after = scores.model;
  const double before = scores.start ? scores.start->value : after.chance;
  Finding finding{judge(run.config.task, scores),
                  {.measure = after.name,
                   .before = before,
                   .after = after.value,
                   .notes = after.notes,
                   .compared_with = scores.start ? scores.start->model : ""}};
  if (finding.judgement.is_by_loss) finding.figures = loss.figures;
  if (!finding.judgement.is_by_loss && after.groups.size() <= most_scored_hospitals)
    finding.figures.hospitals = after.groups;
  finding.remark = hospital_remark(after);
  add_field_scores(after, finding);
  add_content_scores(scores, finding.figures);
  if (after.warning) channel.note(*after.warning);
  const auto& record = run.result.record;
  const std::string hospital = record.hospitals.size() == 1 ? record.hospitals.front().name : "";
  channel.tell(events::MetricValue{hospital, 0, after.name, before});
  channel.tell(events::MetricValue{hospital, record.rounds, after.name, after.value});
  return finding;
}

/// Saves the verdict, and returns its likely cause.
std::string keep_finding(const FinishedRun& run, const Finding& finding, const Finding& loss,
                         RunChannel& channel) {
  Verdict verdict = finding.figures;
  verdict.outcome = outcome_name(finding.judgement.outcome);
  verdict.sentence = finding.judgement.sentence() + finding.remark;
  const federation::RunRecord& record = run.result.record;
  if (const auto metrics = read_run_metrics(run.result.run_folder))
    verdict.sentence += curve_remarks(run.config, record, learning_curve(*metrics, record));
  if (finding.is_worse())
    verdict.likely_cause =
        likely_cause(run.config, run.result, loss.figures.before, loss.figures.after);
  if (task_measure_name(run.config.task)) verdict.evaluation = run.config.task.type;
  const Status saved = save_verdict(run.result.run_folder, verdict);
  if (!saved)
    channel.note(Notice::warning(
        "not_saved", verdict.sentence + " This was not saved: " + saved.error().detail));
  return verdict.likely_cause;
}

/// The loss of a run with a list shows only how well the head agrees with that list.
void judge_with_list(const FinishedRun& run, const Finding& loss, RunChannel& channel) {
  Verdict unscored = loss.figures;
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
  const auto found = without_exceptions([&] { return compare_task_measures(run, loss, channel); });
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
  Finding by_loss = compare_patient_losses(run, loss).value_or(loss);
  by_loss.judgement.finding += "; " + measure + " was not measured";
  if (const std::string obstacle = verdict_obstacle(run.config); !obstacle.empty()) {
    by_loss.judgement.finding +=
        ", as it " + obstacle + task::unknown_answers_remark(unknown_answers_of(run));
    return by_loss;
  }
  keep_finding(run, by_loss, loss, channel);  // This one remains if the process is killed.
  return_freed_memory();
  auto found = without_exceptions([&] { return compare_task_measures(run, loss, channel); });
  if (found) return std::move(*found);
  if (!channel.stop())
    channel.note(Notice::warning("not_measured",
                                 measure + " could not be measured: " + found.error().detail));
  return by_loss;
}

}  // namespace

bool judges_by_losses(const federation::FederationConfig& config) {
  return federation::Parts{config}.readout().generates && !config.evaluation.only &&
         task_measure_name(config.task) != nullptr && !verdict_obstacle(config).empty();
}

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
  channel.note(Notice::warning("result_worse", "the result is worse than the start: " +
                                                   finding.judgement.finding + "; " + cause));
}

}  // namespace hippocrypt::app
