#include "app/inference/scoring/heldout_scores.hpp"

#include <fmt/ranges.h>

#include "app/inference/scoring/scored_notes.hpp"
#include "app/inference/scoring/seen_patients.hpp"
#include "app/inference/tables/resumable_file.hpp"
#include "app/records/runs/invocation.hpp"
#include "app/records/runs/trained_notes.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "clinical/pipeline/cross_validation.hpp"
#include "clinical/registry/reviewed_labels.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::app {
namespace {

Result<ReviewedModel> reviewed_model(const Pipeline& pipeline) {
  const task::TaskConfig& task = pipeline.task();
  HIPPOCRYPT_TRY(const std::string version, pipeline.models().version());
  HIPPOCRYPT_TRY(const std::string mark, pipeline.models().origin_mark(version));
  std::string asked = fmt::format("{} {} {} {} {} {}", version, task.labels, task.label_names,
                                  task.multi_label, task.window, task::template_of(task));
  if (task.has_examples())
    asked += fmt::format(" {} {}", task.example_inputs, task.example_answers);
  ReviewedModel model{to_hex(sha256(as_bytes(asked))), mark + ' ' + review_mark};
  // The entries of task.names come last.
  const std::vector<task::LabelName> all = names_of_labels(task);
  std::vector<std::string> names(task.labels.size());
  for (const task::LabelName& name :
       std::span{all}.subspan(names.size() + task.label_names.size())) {
    if (!name.is_pattern && names[name.label].empty()) names[name.label] = name.text;
  }
  for (const task::LabelField& field : label_fields(task)) {
    const auto own = field.of(names);
    model.fields.push_back({field.column(),
                            field.multi_label,
                            task::values_of_field(task.labels, field.name),
                            {own.begin(), own.end()}});
  }
  return model;
}

Result<ReviewQueue> score_heldout_of_run(const ReviewOptions& options, const Pipeline& pipeline,
                                         ProgressListener& progress) {
  const std::filesystem::path run = run_of_models(pipeline.models());
  auto config = config_with_notes_of(run);
  if (run.empty() || !config) {
    return Error{
        Errc::invalid_config,
        "this model has no thresholds and no held-out notes here; set them with `eval "
        "classification --data NOTES --accuracy 0.95 --review FILE`, and give that --review"};
  }
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(run, *config));
  for (const Notice& warning : warnings) progress.note(warning);
  HIPPOCRYPT_TRY(const auto scored, read_scored_notes(note_sources(*config), ScoredPart::heldout));
  return store_scores(options, pipeline, scored, true, {}, progress);
}

/// Says what is wrong with the scores of an earlier release, or returns null.
const char* flaw_of_scores(const ReviewedModel& model, const task::TaskConfig& task) {
  if (!model.counts_rows) return "without blanks and patients' further cases";
  const bool gives_blanks =
      has_multi_label(task) || std::ranges::any_of(task.labels, task::is_no_value);
  return gives_blanks && !model.marks_blanks ? "for filled cells and blanks together" : nullptr;
}

/// Opens the queue, and scores the run's held-out patients unless it has current scores.
Result<ReviewQueue> queue_with_scores(const ReviewOptions& options, const Pipeline& pipeline,
                                      ProgressListener& progress) {
  const std::filesystem::path file = review_file_of(options, pipeline.models());
  if (!is_there(file)) return score_heldout_of_run(options, pipeline, progress);
  HIPPOCRYPT_TRY(const ReviewedModel model, reviewed_model(pipeline));
  HIPPOCRYPT_TRY(ReviewQueue queue, ReviewQueue::open(file, model.identity));
  if (queue.model().identity != model.identity) {
    if (are_related(model.fields, queue.about().fields))
      return score_heldout_of_run(options, pipeline, progress);
    return Error{Errc::mismatch, file.string() +
                                     " has the thresholds of another model, or of "
                                     "other options; name another file with --review"};
  }
  const char* const flaw = flaw_of_scores(queue.model(), pipeline.task());
  if (flaw == nullptr) return queue;
  HIPPOCRYPT_TRY(ReviewQueue renewed, score_heldout_of_run(options, pipeline, progress));
  progress.note(Notice::warning(
      "old_thresholds",
      fmt::format("an earlier release set the thresholds {}, so they are now set again on the "
                  "run's held-out patients; `eval classification --data NOTES --accuracy 0.95` "
                  "sets them on your choice of patients",
                  flaw)));
  return renewed;
}

Status describe_store(ReviewQueue& queue, ProgressListener& progress) {
  HIPPOCRYPT_TRY(const auto counts, queue.counts());
  progress.note(Notice::info(
      "review_store", fmt::format("the cases for review are kept in {}, where {} are reviewed",
                                  queue.file().string(), counts["reviewed"].dump())));
  if (counts["reviewed"] != 0) return {};
  // A hospital is named after its file of notes by default, so one hospital may have two names.
  for (const std::filesystem::path& other : stores_of_other_hospitals(queue)) {
    progress.note(Notice::info(
        "other_reviews",
        fmt::format("the decisions of the hospital {} for this task are not used; if it is the "
                    "same hospital, give --review {}",
                    other.parent_path().filename().string(), other.string())));
  }
  return {};
}

Status score_unseen(const Pipeline& pipeline, const task::ScoredNotes& scored, bool are_own,
                    const task::ScoredModel& answered, ReviewedModel& model,
                    ProgressListener& progress) {
  const SeenPatients seen =
      find_seen_patients(pipeline.models().first->source(), scored, are_own, progress);
  if (!seen.by_model.empty()) {
    return Error{Errc::invalid_config,
                 "the run has trained on some of these notes, so thresholds from them would be too "
                 "low; give only the notes of other patients"};
  }
  if (!seen.by_starts.empty()) {
    progress.note(Notice::warning("patients_seen",
                                  fmt::format("the model's start has learned from {} of these "
                                              "patients, so the thresholds leave them out",
                                              seen.by_starts.size())));
  }
  const auto score = [&](bool by_case) -> Result<HeldoutScores> {
    HIPPOCRYPT_TRY(auto cases,
                   answer_known_cases(pipeline, scored.notes, answered, by_case, progress));
    std::erase_if(cases,
                  [&](const auto& one) { return seen.by_starts.contains(one.note->patient_id); });
    return scores_of_cases(pipeline.task(), cases);
  };
  HIPPOCRYPT_TRY(model.by_case, score(true));
  const auto cases = notes::positions_by_case(scored.notes);
  HIPPOCRYPT_TRY(model.by_note, cases.size() < scored.notes.size() ? score(false) : model.by_case);
  for (const auto& positions : cases) {
    if (!seen.by_starts.contains(scored.notes[positions.front()].patient_id)) ++model.heldout_cases;
  }
  const auto agrees = [](const auto& answers) {
    return std::ranges::all_of(answers, &ScoredAnswer::is_right);
  };
  if (std::ranges::count(scored.warnings, "model_labels", &Notice::code) == 0 ||
      !std::ranges::all_of(model.by_case.of_fields, agrees))
    return {};
  return Error{Errc::invalid_config,
               "these labels are the model's own answers, which prove nothing about it; give cases "
               "that were coded without a model"};
}

}  // namespace

std::filesystem::path review_file_of(const ReviewOptions& options, const PipelineModels& models) {
  if (!options.file.empty()) return std::filesystem::absolute(options.file);
  const std::filesystem::path run = run_of_models(models);
  return run.empty() ? run : run / review_file_name;
}

Status check_unchosen(const task::ScoredNotes& scored) {
  // Beside other labels, held-out patients never get those of reviews (notes::ReviewedLabels).
  if (!scored.origins.contains(thresholds_mark) &&
      !scored.origins.contains(notes::chosen_cases_mark) &&
      (scored.are_heldout || !scored.origins.contains(review_mark)))
    return {};
  return Error{Errc::invalid_config,
               "thresholds have chosen or labelled some of these notes, so no thresholds are "
               "derived from them; give cases that were coded without a model"};
}

Result<ReviewQueue> queue_of_model(const ReviewOptions& options, const Pipeline& pipeline) {
  HIPPOCRYPT_TRY(const ReviewedModel model, reviewed_model(pipeline));
  return ReviewQueue::open(review_file_of(options, pipeline.models()), model.identity);
}

Result<ReviewQueue> store_scores(const ReviewOptions& options, const Pipeline& pipeline,
                                 const task::ScoredNotes& scored, bool are_own,
                                 const task::ScoredModel& answered, ProgressListener& progress) {
  const std::filesystem::path file = review_file_of(options, pipeline.models());
  const ModelOptions& source = pipeline.models().first->source();
  if (file.empty() || lies_within(file, source.adapter.empty() ? source.model : source.adapter)) {
    return Error{Errc::invalid_config,
                 "thresholds must stay in the hospital, and apart from the model's files; name a "
                 "file for them in another folder with --review"};
  }
  HIPPOCRYPT_TRY_VOID(check_unchosen(scored));
  const auto is_of_model = [](auto& mark) { return mark.starts_with(notes::model_mark_start); };
  if (!scored.origins.contains(review_mark) && std::ranges::any_of(scored.origins, is_of_model)) {
    progress.note(Notice::warning("chosen_notes",
                                  "a model has touched these notes; the thresholds hold only if it "
                                  "neither chose them nor suggested their labels"));
  }
  HIPPOCRYPT_TRY(ReviewedModel model, reviewed_model(pipeline));
  model.counts_rows = true;
  model.marks_blanks = true;
  if (const auto run = run_of_models(pipeline.models()); !run.empty())
    model.run = std::filesystem::absolute(run).string();
  const auto config = config_with_notes_of(run_of_models(pipeline.models()));
  const std::size_t patients =
      notes::positions_by_patient(scored.notes, notes::Split::heldout).size();
  // The training patients may have labels from reviews, for which a model has chosen them.
  const bool crosses = are_own && config && options.train_fold != nullptr &&
                       !scored.origins.contains(review_mark) &&
                       uses_cross_validation(*config, patients);
  HIPPOCRYPT_TRY_VOID(crosses
                          ? cross_validate(pipeline, *config, options.train_fold, model, progress)
                          : score_unseen(pipeline, scored, are_own, answered, model, progress));
  return ReviewQueue::store(file, std::move(model));
}

Status add_triage(const ReviewOptions& options, const task::Request& request, bool by_case,
                  PipelineModels& models, ProgressListener& progress,
                  const std::atomic<bool>& stop) {
  if (!options.has_target() && options.file.empty()) {
    if (!models.task().labels.empty() && is_there(review_file_of(options, models))) {
      progress.note(Notice::info("reviews_unused",
                                 "these are the model's own answers; the decisions of its "
                                 "reviewers replace them only with --accuracy or --recall"));
    }
    return {};
  }
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::create(models, request, stop));
  HIPPOCRYPT_TRY(ReviewGoal goal, review_goal(options, pipeline.task()));
  HIPPOCRYPT_TRY(ReviewQueue queue, queue_with_scores(options, pipeline, progress));
  HIPPOCRYPT_TRY_VOID(describe_store(queue, progress));
  models.triage = std::make_shared<const Triage>(pipeline.task(), std::move(goal),
                                                 options.sampling_rate, std::move(queue));
  models.triage_digest = models.triage->digest();
  for (const Notice& notice : models.triage->describe(by_case)) progress.note(notice);
  return {};
}

}  // namespace hippocrypt::app
