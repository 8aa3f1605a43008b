#include "app/inference/scoring/evaluation.hpp"

#include "app/inference/pipeline/pipeline.hpp"
#include "app/inference/scoring/error_list.hpp"
#include "app/inference/scoring/seen_patients.hpp"
#include "base/file.hpp"
#include "clinical/classification/cases.hpp"
#include "clinical/extraction/link_scores.hpp"
#include "clinical/review/answer_trade.hpp"
#include "clinical/review/answered_cases.hpp"

namespace hippocrypt::app {
namespace {

Status answer_question(const PipelineModels& models, task::ScoredModel& question,
                       ProgressListener& progress, const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::for_task(models, question.request, stop));
  for (const Notice& warning : pipeline.warnings()) progress.note(warning);
  HIPPOCRYPT_TRY(question.predictions, pipeline.predict(question.documents, progress));
  if (models.rule_links.empty()) return {};
  question.request.task.links = pipeline.task().links;
  task::link_by_rules(models.rule_links, question);
  return {};
}

/// Beside written answers, a list of terms only scores them.
Result<std::optional<task::ListedFindings>> listed_findings(const ModelOptions& options) {
  if (options.terms.empty()) return std::optional<task::ListedFindings>{};
  HIPPOCRYPT_TRY(const TermLists lists, open_term_lists(options, {}));
  return std::optional{
      task::ListedFindings{lists.list, std::bind_front(code_of_fact, lists.coder)}};
}

Status write_errors(const EvaluationOptions& options, const EvaluationPlan& plan,
                    const PipelineModels& models, const task::ScoredModel& model,
                    const ModelExamples& examples, const std::atomic<bool>& stop) {
  if (options.errors.empty()) return {};
  HIPPOCRYPT_TRY(const TableFormat format, table_format(options.errors_format, options.errors));
  if (format.is_for_annotators())
    return write_error_tasks(models, model, plan.scored, options.errors, format.layout, stop);
  return write_file_atomically(
      options.errors, as_bytes(error_table(examples, format, models.row_mark())), Readers::owner);
}

Result<task::Report> trade_of_model(const EvaluationOptions& options, const EvaluationPlan& plan,
                                    const PipelineModels& models, const task::ScoredModel& model,
                                    ProgressListener& progress, const std::atomic<bool>& stop) {
  if (model.request.task.labels.empty()) return task::Report{};
  HIPPOCRYPT_TRY(const Pipeline pipeline, Pipeline::for_task(models, model.request, stop));
  return answer_trade(options.review, pipeline, plan.scored, options.data.empty(), model, progress);
}

/// Lets the accuracy of each field count the blanks and the values that the model cannot give.
void count_all_rows(const task::ScoredModel& answered, task::TaskMeasure& measure) {
  const task::TaskConfig& task = answered.request.task;
  for (const task::LabelField& field : label_fields(task)) {
    const auto own = std::ranges::find(measure.fields, field.name, &task::FieldMeasure::field);
    if (field.multi_label || own == measure.fields.end()) continue;
    AnswerTally tally;
    for (std::size_t i = 0; i < answered.documents.size(); ++i) {
      const notes::Note& note = *answered.documents[i].note;
      const auto is_right = is_right_answer(note, answered.predictions[i], task, field);
      if (is_right) tally.add({0, *is_right});
      if (is_right && !labels_of(note, task, field).is_usable) ++measure.unlisted;
    }
    own->value = tally.accuracy();
  }
}

/// Returns the measure with all that a verdict needs.
task::TaskMeasure measure_for_verdict(const task::Task& task, const task::ScoredModel& answered) {
  task::TaskMeasure measure = measure_of(task, answered);
  if (!answered.request.task.labels.empty()) measure.chance = measure_by_chance(task, answered);
  for (const task::ScoredModel& baseline : task.baselines(answered))
    measure.baselines.push_back(measure_of(task, baseline));
  measure.warning = task.measure_warning(answered);
  measure.content = task.content(answered);
  return measure;
}

/// Returns the plan's models, followed by the first adapter's starting adapter if it has one.
std::vector<EvaluatedModel> models_to_score(const EvaluationPlan& plan) {
  std::vector<EvaluatedModel> models = plan.models;
  if (plan.start.adapter.empty()) return models;
  const EvaluatedModel& judged = plan.models.at(1);
  models.push_back({plan.start.name(plan.task), judged.options, judged.task});
  models.back().options.adapter = plan.start.adapter.string();
  return models;
}

/// Scripts find a model by its name or its place in "models", so titles and the starting adapter
/// get fields of their own.
void arrange_scored_models(const EvaluationPlan& plan, std::span<const task::ScoredModel> scored,
                           nlohmann::ordered_json& json) {
  for (std::size_t i = 0; i < plan.models.size(); ++i) {
    if (scored[i].name == plan.models[i].name) continue;
    json["models"][i]["model"] = plan.models[i].name;
    json["models"][i]["title"] = scored[i].name;
  }
  if (plan.start.adapter.empty()) return;
  nlohmann::ordered_json start = json["models"].at(plan.models.size());
  json["models"].erase(plan.models.size());
  json["start"] = std::move(start);
}

/// `start` is a place in input.models. An untrained head without name features has none.
Verdict add_verdict(const task::Task& task, const EvaluationPlan& plan,
                    const task::ReportInput& input, std::optional<std::size_t> start,
                    task::Report& out) {
  const task::ScoredModel& model = input.models[input.detailed];
  const bool is_measured = !out.measures.empty();
  task::JudgedScores scores{
      .model = is_measured ? out.measures[input.detailed] : measure_for_verdict(task, model),
      .is_start_lost = plan.start.is_lost,
      .higher_loss = plan.start.higher_loss,
      .are_heldout = plan.scored.are_heldout,
      .unknown_answers = plan.scored.unknown_answers};
  if (start) {
    scores.start = is_measured ? out.measures[*start] : measure_of(task, input.models[*start]);
    out.json["compared_with"] = input.models[*start].name;
  }
  const task::Judgement verdict = judge(model.request.task, scores);
  out.json["outcome"] = outcome_name(verdict.outcome);
  out.json["helped"] = verdict.outcome == task::TrainingOutcome::helped;
  out.json["verdict"] = verdict.sentence();
  out.text += verdict.sentence() + '\n';
  return {.outcome = outcome_name(verdict.outcome),
          .measure = scores.model.name,
          .before = scores.start ? scores.start->value : scores.model.chance,
          .after = scores.model.value,
          .notes = scores.model.notes,
          .sentence = verdict.sentence(),
          .evaluation = model.request.task.type,
          .compared_with = start ? input.models[*start].name : ""};
}

/// Where the adapter's own training notes are unknown, those of the scored files stand in.
void count_seen_inputs(const EvaluationPlan& plan, std::size_t judged, ProgressListener& progress,
                       nlohmann::ordered_json& json) {
  notes::TrainedInputs trained;
  if (judged < plan.models.size() && type_of(plan.task).has_free_answers)
    trained = trained_inputs_of(plan.models[judged].options.adapter, plan.scored);
  if (trained.empty()) trained = plan.scored.trained_inputs;
  if (trained.empty()) return;
  const notes::SeenInputs seen = trained.count(plan.scored.notes);
  json["inputs_seen"] = seen.trained;
  if (const auto warning = seen.warning()) progress.note(*warning);
}

}  // namespace

Result<Evaluation> evaluate(const EvaluationOptions& options, const EvaluationPlan& plan,
                            const OpenSession& open, ProgressListener& progress,
                            const std::atomic<bool>& stop) {
  const task::Task& task = task::task_of(options.request.flags);
  task::ReportInput input{plan.scored, options.request, progress};
  PipelineModels models;
  if (task.type().has_free_answers) {
    HIPPOCRYPT_TRY(input.findings, listed_findings(options.model));
  } else {
    HIPPOCRYPT_TRY_VOID(models.open_details(options.model, plan.task, stop));
  }
  input.request.task = plan.task;
  input.request.assertion_model = models.judge;
  std::ranges::copy(plan.scored.kinds_passed_over, std::back_inserter(input.request.flags.kinds));
  input.detailed = plan.models.size() > 1 && !options.skips_base ? 1 : 0;  // the first adapter
  input.is_brief = !options.verbose;
  input.has_filtered_kinds = !options.reading.kinds.empty();
  if (!options.predictions.empty()) {
    HIPPOCRYPT_TRY(input.table, task::PredictionTable::read(options.predictions, plan.scored,
                                                            notes::decoding_of(options.reading),
                                                            task.type().has_free_answers));
  }
  bool has_untrained_head = false;
  ModelExamples examples;
  task::Report trade;
  if (models.terms && plan.models.empty()) {
    input.request.task = models.task();
    HIPPOCRYPT_TRY(auto documents, task.known_documents(plan.scored.notes, models.task()));
    task::ScoredModel& list =
        input.models.emplace_back(task::ScoredModel{input.request, std::move(documents)});
    list.name = "list alone";
    HIPPOCRYPT_TRY_VOID(answer_question(models, list, progress, stop));
    HIPPOCRYPT_TRY(examples, examples_of(models, list, plan.scored.notes, plan.scored.keys));
    HIPPOCRYPT_TRY_VOID(write_errors(options, plan, models, list, examples, stop));
  }
  for (const EvaluatedModel& model : models_to_score(plan)) {
    models.first.reset();
    std::shared_ptr<ModelSession> session;
    std::string title = model.title.empty() ? model.name : model.title;
    if (model.options.adapter.empty() && plan.models.size() > 1) {
      HIPPOCRYPT_TRY(session, ModelSession::untrained_encoder(model.options, model.task));
      has_untrained_head = session != nullptr && plan.task.terms->empty();
      if (has_untrained_head) title = head_traits(plan.task).untrained_title;
    }
    if (!session) {
      HIPPOCRYPT_TRY(session, open(model.options));
    }
    models.first = session;
    HIPPOCRYPT_TRY(const task::Task* answering, task::task_for(*session, options.request.flags));
    const bool has_head = session->head() != nullptr;
    if (has_head) input.request.task = session->task();
    const task::TaskConfig& own = has_head ? session->task() : model.task;
    HIPPOCRYPT_TRY(auto asked,
                   answering->question(*session, own, plan.scored.notes, input.request));
    progress.begin(title, asked.documents.size());
    HIPPOCRYPT_TRY_VOID(answer_question(models, asked, progress, stop));
    progress.end(
        fmt::format("{} notes", documents_of_notes(asked.documents, asked.request.task).size()));
    if (input.models.size() == input.detailed) {
      HIPPOCRYPT_TRY(examples, examples_of(models, asked, plan.scored.notes, plan.scored.keys));
      HIPPOCRYPT_TRY_VOID(write_errors(options, plan, models, asked, examples, stop));
      HIPPOCRYPT_TRY(trade, trade_of_model(options, plan, models, asked, progress, stop));
    }
    input.models.emplace_back(std::move(asked)).name = title;
  }
  HIPPOCRYPT_TRY(task::Report out, task.report(input));
  arrange_scored_models(plan, input.models, out.json);
  if (out.json.contains("fields")) {
    for (auto& field : out.json["fields"]) arrange_scored_models(plan, input.models, field);
  }
  std::optional<Verdict> verdict;
  if (input.detailed > 0) {
    const bool is_new = plan.start.adapter.empty();
    const std::size_t start = is_new ? 0 : input.models.size() - 1;
    add_answers_before(compared_answers(input.models[start]), examples);
    const bool has_start = !is_new || !has_untrained_head || plan.task.matches_names();
    verdict = add_verdict(task, plan, input, has_start ? std::optional{start} : std::nullopt, out);
  }
  count_seen_inputs(plan, input.detailed, progress, out.json);
  out.json["scored"] = plan.scored.are_heldout ? "heldout" : "all";
  out.json["notes_passed_over"] = plan.scored.passed_over;
  if (has_untrained_head) out.json["untrained_base"] = true;
  out.text += plan.scored.remarks + trade.text;
  out.remark(examples.withdrawn, "texts of patients who have withdrawn are scored, but not quoted");
  if (trade.json.is_object()) out.json.update(trade.json);
  if (input.table) {
    out.json["rows_of_other_notes"] = input.table->other_rows;
    out.remark(input.table->other_rows, "rows of the table are about notes that are not scored");
  }
  return Evaluation{std::move(out), std::move(input.models), std::move(examples),
                    std::move(verdict)};
}

Status save_missing_verdict(const std::filesystem::path& run_folder, const Evaluation& evaluation) {
  if (!evaluation.verdict || is_there(run_folder / verdict_file)) return {};
  return save_verdict(run_folder, *evaluation.verdict);
}

Result<task::TaskMeasure> task_measure(const std::shared_ptr<ModelSession>& session,
                                       const task::TaskConfig& config,
                                       std::span<const notes::Note> input,
                                       ProgressListener& progress, const std::atomic<bool>& stop,
                                       ModelExamples* examples, const task::PatientGroups& groups) {
  HIPPOCRYPT_TRY(const task::Task* answering, task::task_for(*session, config));
  HIPPOCRYPT_TRY(auto question, answering->question(*session, config, input, {config}));
  HIPPOCRYPT_TRY_VOID(answer_question({session}, question, progress, stop));
  if (examples != nullptr) {
    HIPPOCRYPT_TRY(*examples, examples_of({session}, question, input));
  }
  task::TaskMeasure measure = measure_for_verdict(*answering, question);
  count_all_rows(question, measure);
  measure.groups = measure_by_group(*answering, question, groups);
  return measure;
}

}  // namespace hippocrypt::app
