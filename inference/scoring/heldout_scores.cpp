#include "inference/scoring/heldout_scores.hpp"

#include <fmt/ranges.h>

#include "base/file.hpp"
#include "base/text.hpp"
#include "inference/scoring/scored_notes.hpp"
#include "inference/tables/resumable_file.hpp"
#include "notes/reading/cases/reviewed_labels.hpp"
#include "records/runs/invocation.hpp"
#include "records/runs/trained_notes.hpp"
#include "task/config/name_list.hpp"
#include "task/labels/cases.hpp"
#include "task/labels/label_task.hpp"

namespace hippocrypt::app {
namespace {

std::filesystem::path run_of_models(const PipelineModels& models) {
  const std::string& adapter = models.first->source().adapter;
  const auto run = (std::filesystem::absolute(".") / adapter / "..").lexically_normal();
  std::error_code failure;
  return is_there(run / "run.json") &&
                 std::filesystem::equivalent(run / "adapter", adapter, failure)
             ? run
             : std::filesystem::path{};
}

/// Returns whether the field is known. A value outside its list is, and no answer gets it right.
bool is_stated(const task::NoteLabels& labels) {
  return labels.is_usable || (labels.known.empty() && labels.outside > 0);
}

/// Returns the cases in which any field is known, in an order that is as good as random.
task::Documents shuffled_cases(std::span<const notes::Note> notes, const task::TaskConfig& task,
                               bool by_case) {
  const std::vector<task::LabelField> fields = label_fields(task);
  std::multimap<std::string, task::Document> by_digest;
  for (task::Document& one : case_documents(notes, task)) {
    const auto is_known = [&](auto& field) { return is_stated(labels_of(*one.note, task, field)); };
    if (after_spaces(one.text).empty() || std::ranges::none_of(fields, is_known)) continue;
    one.needs_answer = true;
    const Hash256 hash = Sha256{}.add_field(one.note->note_id).add_field(one.text).finish();
    const std::size_t drawn = (hash[31] * 256U + hash[30]) % (1 + one.other_notes.size());
    by_digest.emplace(to_hex(hash), by_case ? one : documents_of_notes({&one, 1}, task)[drawn]);
  }
  task::Documents cases;
  for (auto& [digest, one] : by_digest) cases.push_back(std::move(one));
  return cases;
}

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
  const auto config = config_with_notes_of(run);
  if (run.empty() || !config) {
    return Error{
        Errc::invalid_config,
        "this model has no thresholds and no held-out notes here; set them with `eval "
        "classification --data NOTES --accuracy 0.95 --review FILE`, and give that --review"};
  }
  HIPPOCRYPT_TRY(const auto warnings, check_evaluated_notes(run, *config));
  for (const Notice& warning : warnings) progress.note(warning);
  HIPPOCRYPT_TRY(const auto scored, read_scored_notes(note_sources(*config), ScoredPart::heldout));
  return store_scores(options, pipeline, scored, {}, progress);
}

}  // namespace

std::filesystem::path review_file_of(const ReviewOptions& options, const PipelineModels& models) {
  if (!options.file.empty()) return std::filesystem::absolute(options.file);
  const std::filesystem::path run = run_of_models(models);
  return run.empty() ? run : run / review_file_name;
}

Status check_untrained(const PipelineModels& models, const task::ScoredNotes& scored) {
  const std::filesystem::path run = run_of_models(models);
  const auto config = config_with_notes_of(run);
  if (run.empty() || !config) return {};
  std::set<std::pair<std::string, std::string>> trained;
  for (const auto& [path, reading] : note_sources(*config)) {
    const auto file = notes::read_notes(path, reading);
    for (const notes::Note& note : file ? std::span{file->notes} : std::span<const notes::Note>{}) {
      if (note.split == notes::Split::train)
        trained.emplace(file->report.has_patients ? note.patient_id : "", digest_of_note(note));
    }
  }
  for (std::size_t i = 0; i < scored.notes.size(); ++i) {
    if (!trained.contains({scored.keys[i].first, digest_of_note(scored.notes[i])})) continue;
    return Error{Errc::invalid_config,
                 "the run has trained on some of these notes, so thresholds from them would be too "
                 "low; give only the notes of other patients"};
  }
  return {};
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

Result<HeldoutScores> heldout_scores(const Pipeline& pipeline, const task::ScoredNotes& scored,
                                     const task::ScoredModel& answered, bool by_case,
                                     ProgressListener& progress) {
  const task::TaskConfig& task = pipeline.task();
  const task::Documents cases = shuffled_cases(scored.notes, task, by_case);
  std::map<const notes::Note*, const task::Prediction*> known;
  for (std::size_t i = 0; i < answered.documents.size(); ++i) {
    if (by_case || answered.documents[i].other_notes.empty())
      known[answered.documents[i].note] = &answered.predictions[i];
  }
  task::Documents missing = cases;
  std::erase_if(missing, [&](const task::Document& one) { return known.contains(one.note); });
  task::Predictions further;
  if (!missing.empty()) {
    progress.begin("setting thresholds", missing.size());
    HIPPOCRYPT_TRY(further, pipeline.predict(missing, progress));
    progress.end(fmt::format("{} {}", missing.size(), by_case ? "cases" : "single notes"));
  }
  for (std::size_t i = 0; i < missing.size(); ++i) known[missing[i].note] = &further[i];
  HeldoutScores scores{{}, std::vector<std::vector<double>>(task.labels.size())};
  for (const task::LabelField& field : label_fields(task)) {
    auto& answers = scores.of_fields.emplace_back();
    std::set<std::pair<std::string_view, std::size_t>> counted;  // patients, by label or in all
    for (const task::Document& one : cases) {
      const task::NoteLabels truth = labels_of(*one.note, task, field);
      const auto probabilities = field.of(known.at(one.note)->probabilities);
      if (!is_stated(truth) || probabilities.empty()) continue;
      const bool is_right = truth.known == task::chosen_labels(probabilities, field.multi_label);
      if (counted.emplace(one.note->patient_id, field.size).second)
        answers.push_back({field_confidence(probabilities, field.multi_label), is_right});
      for (const std::size_t label : truth.known) {
        if (counted.emplace(one.note->patient_id, label).second)
          scores.of_labels[field.first + label].push_back(probabilities[label]);
      }
    }
  }
  return scores;
}

Result<ReviewQueue> store_scores(const ReviewOptions& options, const Pipeline& pipeline,
                                 const task::ScoredNotes& scored, const task::ScoredModel& answered,
                                 ProgressListener& progress) {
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
  HIPPOCRYPT_TRY(model.by_case, heldout_scores(pipeline, scored, answered, true, progress));
  model.by_note = model.by_case;
  if (notes::positions_by_case(scored.notes).size() < scored.notes.size()) {
    HIPPOCRYPT_TRY(model.by_note, heldout_scores(pipeline, scored, answered, false, progress));
  }
  return ReviewQueue::store(file, std::move(model));
}

Status add_triage(const ReviewOptions& options, const task::Request& request, bool by_case,
                  PipelineModels& models, ProgressListener& progress,
                  const std::atomic<bool>& stop) {
  if (!options.has_target() && options.file.empty()) return {};
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::create(models, request, stop));
  HIPPOCRYPT_TRY(ReviewGoal goal, review_goal(options, pipeline.task()));
  const std::filesystem::path file = review_file_of(options, models);
  HIPPOCRYPT_TRY(ReviewQueue queue, is_there(file)
                                        ? ReviewQueue::open(file)
                                        : score_heldout_of_run(options, pipeline, progress));
  HIPPOCRYPT_TRY(const ReviewedModel model, reviewed_model(pipeline));
  if (model.identity != queue.model().identity) {
    return Error{Errc::mismatch, file.string() +
                                     " has the thresholds of another model, or of "
                                     "other options; name another file with --review"};
  }
  models.triage = std::make_shared<const Triage>(pipeline.task(), std::move(goal),
                                                 options.sampling_rate, std::move(queue));
  models.triage_digest = models.triage->digest();
  for (const Notice& notice : models.triage->describe(by_case)) progress.note(notice);
  return {};
}

}  // namespace hippocrypt::app
