#pragma once
// Measures the adapters of all arms alike: in plain fp32, on the held-out notes of the unchanged
// federation, cut by its settings.

#include <atomic>
#include <map>

#include "app/compare/comparison.hpp"
#include "app/inference/scoring/scored_notes.hpp"
#include "app/inference/session/model_session.hpp"
#include "base/sha256.hpp"
#include "federation/client/data/run_notes.hpp"
#include "model/inference/question.hpp"
#include "task/sequences/note_sequences.hpp"

namespace hippocrypt::app::compare {

/// Returns one batch of held-out notes for each hospital, for an adapter with that many invocation
/// tokens. Errors: those of reading the notes.
Result<std::vector<task::Sequences>> heldout_batches(const federation::FederationConfig& config,
                                                     const model::ModelBundle& bundle,
                                                     std::size_t invocation_tokens,
                                                     const federation::ExportReader& read);

struct PooledLoss {
  double loss = 0;    ///< mean negative log-likelihood per token
  double tokens = 0;  ///< that are predicted, or the rows of a head
};

/// Evaluates all batches together with the session's adapter. Errors: those of
/// Transformer::evaluate.
Result<PooledLoss> pooled_loss(ModelSession& session, const std::vector<task::Sequences>& batches,
                               const task::TaskConfig& asked);

/// A hash of the notes that the hospitals have. Errors: those of read_notes.
Result<Hash256> notes_identity(const federation::FederationConfig& config,
                               const federation::ExportReader& read);

class Yardstick {
 public:
  /// Errors: those of reading notes and questions; invalid_config (accuracy without questions).
  static Result<Yardstick> create(const Comparison& comparison, federation::FederationConfig base,
                                  const federation::ExportReader& read);

  /// Takes a measure of quality, or reads it from `folder`, where it is kept. Errors: io,
  /// cancelled, not_finite, those of ModelSession::open.
  Result<double> take(const Measure& measure, const std::string& model, const std::string& adapter,
                      const std::filesystem::path& folder, const std::atomic<bool>& stop);

 private:
  using Scores = std::map<std::string, double>;  ///< by Measure::key

  Result<std::unique_ptr<ModelSession>> open(const ModelOptions& flags,
                                             const std::atomic<bool>& stop) const;
  Result<double> loss(ModelSession& session, const std::string& model);
  /// Returns all measures that one reading of the held-out notes gives.
  Result<Scores> task_scores(const std::shared_ptr<ModelSession>& session,
                             const std::atomic<bool>& stop) const;
  Result<double> accuracy(ModelSession& session, const std::atomic<bool>& stop) const;

  federation::FederationConfig base_;
  federation::ExportReader read_;
  task::ScoredNotes scored_;
  std::vector<model::Question> questions_;
  std::string notes_hash_, questions_hash_;
  std::map<std::string, std::vector<task::Sequences>> heldout_;  ///< in the tokens of each model
};

}  // namespace hippocrypt::app::compare
