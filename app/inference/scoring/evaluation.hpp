#pragma once
// Compares a base model and adapters, or scores a table of predictions, on notes with answers.

#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/inference/classification/classifier.hpp"
#include "app/inference/scoring/scored_notes.hpp"

namespace hippocrypt::app {

struct EvaluationOptions {
  notes::TaskType type = notes::TaskType::extraction;
  ModelOptions model = {};
  std::vector<std::string> versus = {};  ///< each is FOLDER or NAME=FOLDER
  std::vector<std::string> data = {};
  std::string predictions = {};
  notes::ReadOptions reading = {};
  std::size_t batch = 32;
  bool skips_base = false;
  ClassificationFlags task = {};  ///< extraction takes only the window
  bool is_free = false;
  double threshold = 0;
};

struct EvaluatedModel {
  std::string name;
  ModelOptions options;
  notes::Task task = {};  ///< its own, or for the base model that of the adapters
};

struct EvaluationPlan {
  std::vector<EvaluatedModel> models = {};  ///< the base model first; none for predictions
  notes::Task task = {};                    ///< of the run, or of the first adapter that has one
  ScoredNotes scored = {};
  std::filesystem::path results_file = {};  ///< empty unless the notes are those of a run
};

/// Finds the models and reads the notes. Errors: invalid_config (an adapter of the other task);
/// those of config_of_run, check_evaluated_notes, with_base_model and read_scored_notes.
Result<EvaluationPlan> plan_evaluation(const EvaluationOptions& options);

struct Evaluation {
  nlohmann::ordered_json json;
  std::string text;
};

using OpenSession = std::function<Result<std::unique_ptr<ModelSession>>(const ModelOptions&)>;

/// Opens one model at a time, with a stage of `progress` for each. Errors: those of `open`, of
/// known_facts.hpp and of known_labels.hpp.
Result<Evaluation> evaluate(const EvaluationOptions& options, const EvaluationPlan& plan,
                            const OpenSession& open, ProgressListener& progress,
                            const std::atomic<bool>& stop);

}  // namespace hippocrypt::app
