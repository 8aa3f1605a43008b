#pragma once
// Compares a base model and adapters, or scores a table of predictions, on notes with answers.

#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/inference/review/review_options.hpp"
#include "app/inference/scoring/scored_notes.hpp"
#include "app/inference/scoring/starting_model.hpp"
#include "app/inference/session/model_session.hpp"
#include "app/records/runs/model_examples.hpp"
#include "app/records/runs/verdict.hpp"
#include "task/scoring/measure.hpp"

namespace hippocrypt::app {

struct EvaluationOptions {
  task::Request request = {};  ///< flags.type names the task that is scored
  ModelOptions model = {};
  std::vector<std::string> versus = {};  ///< each is FOLDER or NAME=FOLDER
  std::vector<std::string> data = {};
  std::string predictions = {};
  notes::ReadOptions reading = {};
  bool skips_base = false;
  bool verbose = true;                          ///< the text has all tables
  std::string errors = {}, errors_format = {};  ///< the file for the errors; see table_format
  ReviewOptions review = {};  ///< with a target, the scored notes set the thresholds
};

struct EvaluatedModel {
  std::string name;
  ModelOptions options;
  task::TaskConfig task = {};  ///< its own, or for the base model that of the adapters
  std::string title = {};      ///< replaces `name` except in JSON, where scripts rely on that
};

struct EvaluationPlan {
  std::vector<EvaluatedModel> models = {};  ///< the base model first; none for predictions
  task::TaskConfig task = {};               ///< of the run, or of the first adapter that has one
  task::ScoredNotes scored = {};
  std::filesystem::path results_file = {};  ///< empty unless the notes are those of a run
  StartingModel start = {};                 ///< of the first adapter, if the base model is scored
};

/// Finds the models and reads the notes. Errors: invalid_config (an adapter of another task);
/// mismatch (adapters with different labels);
/// those of config_of_run, check_evaluated_notes, with_base_model and read_scored_notes.
Result<EvaluationPlan> plan_evaluation(const EvaluationOptions& options);

struct Evaluation : task::Report {
  std::vector<task::ScoredModel> models;  ///< point into the plan's notes
  ModelExamples examples = {};            ///< of the first adapter
  std::optional<Verdict> verdict = {};    ///< on the first adapter
};

/// Gives a run without a verdict, such as one that `finish` has ended, that of an evaluation of its
/// own model on its held-out notes. Errors: io.
Status save_missing_verdict(const std::filesystem::path& run_folder, const Evaluation& evaluation);

using OpenSession = std::function<Result<std::unique_ptr<ModelSession>>(const ModelOptions&)>;

/// Opens one model at a time, with a stage of `progress` for each, and judges the first adapter
/// against its start. Errors: those of `open`, of PipelineModels::open_details and of the task.
Result<Evaluation> evaluate(const EvaluationOptions& options, const EvaluationPlan& plan,
                            const OpenSession& open, ProgressListener& progress,
                            const std::atomic<bool>& stop);

/// Scores all of `input` that have a usable answer, whatever their split, as `eval` does. Each
/// advances `progress` by one. Errors: those of Task::question and of Pipeline.
Result<task::TaskMeasure> task_measure(const std::shared_ptr<ModelSession>& session,
                                       const task::TaskConfig& config,
                                       std::span<const notes::Note> input,
                                       ProgressListener& progress, const std::atomic<bool>& stop,
                                       ModelExamples* examples = nullptr,
                                       const task::PatientGroups& groups = {});

}  // namespace hippocrypt::app
