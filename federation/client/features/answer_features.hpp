#pragma once
// The hidden states on which an output adapter is trained, one for each learned token. They are
// patient data and are never sent. Each note passes through the model once, and only forwards.

#include "federation/client/features/sealed_rows.hpp"
#include "model/transformer/answer_states.hpp"

namespace hippocrypt::federation {

struct AnswerRows {
  /// Each row is a hidden state, followed by a model::PredictionSummary.
  Matrix values;
  std::vector<std::uint32_t> targets;

  std::size_t hidden() const { return values.cols() - model::PredictionSummary::size; }
  ConstMatrixView states() const { return values.view().columns(0, hidden()); }
  std::span<const float> summary(std::size_t row) const {
    return values.row(row).subspan(hidden());
  }
};

/// Gives the sequence a row at each position that predicts a learned token.
void mark_answer_rows(TokenSequence& sequence);

/// Returns the tokens that those rows predict.
std::vector<std::uint32_t> answer_targets(std::span<const TokenSequence> sequences);

class AnswerFeatures final : public SealedRows {
 public:
  /// All sequences must have their rows. Errors: those of SealedRows::start.
  static Result<std::unique_ptr<AnswerFeatures>> open(FeatureSource source,
                                                      const Watcher& watcher = {});

  /// Returns the rows of one unit after another. Many threads may call it at once. Errors: io.
  Result<AnswerRows> rows_of(std::span<const std::size_t> units) const;
  Result<AnswerRows> heldout_rows() const;
  model::AnswerModel base_model() const;

 private:
  AnswerFeatures(FeatureSource from, const Hash256& identity, std::size_t width)
      : SealedRows{std::move(from), identity, width} {}
  Result<PackedRows> encode(const FeatureWindows& windows, std::size_t capacity) override;
  Status compute_prefix();

  /// Holds the task's examples while the rows are computed.
  std::shared_ptr<const model::PromptPrefix> prefix_;
};

}  // namespace hippocrypt::federation
