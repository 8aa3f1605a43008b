#pragma once
// Opens the models and the terminology that ModelOptions name.

#include "app/inference/session/model_session.hpp"
#include "clinical/pipeline/term_lists.hpp"
#include "task/prediction.hpp"

namespace hippocrypt::app {

class Triage;

/// Thresholds come from patients without noise, so a private run refuses tables with these marks.
inline constexpr const char* thresholds_mark = "hippocrypt-model:not-private-thresholds";
inline constexpr const char* review_mark = "hippocrypt-model:not-private-review-queue";

/// Returns the options of the model that first.assertion names. It always computes locally, in the
/// same way as the first model. Errors: invalid_config (it has not learned any assertions); those
/// of with_base_model.
Result<ModelOptions> assertion_model_options(const ModelOptions& first);

/// Copies share the models and the terminology.
struct PipelineModels {
  std::shared_ptr<NoteModel> first = {};
  std::shared_ptr<ModelSession> judge = {};  ///< decides assertions; null: the first model does
  std::optional<MentionCoder> coder = {};
  bool has_adapter = false;                          ///< the user has named one
  std::vector<std::string> rule_links = {};          ///< They lead to the nearest mention.
  std::shared_ptr<const task::TermList> terms = {};  ///< null: the options name or change no list
  /// Whoever has combined a classifier's notes into cases applies it; null: all are answered.
  std::shared_ptr<const Triage> triage = {};
  std::string triage_digest = {};

  /// `stop` must outlive the result, and `kinds` are those asked for. Errors: those of
  /// ModelSession::open and of open_details.
  static Result<PipelineModels> open(const ModelOptions& options, const std::atomic<bool>& stop,
                                     ModelUse use = ModelUse::task,
                                     const std::vector<std::string>& kinds = {});

  /// Opens the rest for a first model that has `learned` this task. A list becomes the first model
  /// if there is none. Errors: those of assertion_model_options, ModelSession::open and
  /// MentionCoder::open.
  Status open_details(const ModelOptions& options, const task::TaskConfig& learned,
                      const std::atomic<bool>& stop);

  /// Returns the first model for work that needs its weights; null for a list of terms.
  ModelSession* session() const { return dynamic_cast<ModelSession*>(first.get()); }
  /// Returns those of the two models that have weights.
  std::vector<ModelSession*> sessions() const;
  const task::TaskConfig& task() const { return first->task(); }
  bool has_terms() const { return terms || !task().terms->empty(); }
  /// Returns "Hippocrypt", the version of its rows and twelve digits that change with the adapter
  /// or the list, for other programs to store beside a result. Errors: those of the model.
  Result<std::string> version() const;
  bool has_concept_ids() const { return coder && coder->terminology().has_concept_ids(); }
  /// Identifies the judge, the coder, the rules and the thresholds in the same way on every
  /// machine; empty without them.
  std::string details_digest() const;
  /// Returns the mark that every row must carry if either model or the thresholds are not private;
  /// else nothing.
  std::string row_mark() const;
  /// Returns the mark for their outputs. Errors: those of mark_of_models.
  Result<std::string> origin_mark(const std::string& version = {}) const;
};

}  // namespace hippocrypt::app
