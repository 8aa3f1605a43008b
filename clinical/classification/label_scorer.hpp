#pragma once
// Computes the probabilities of a task's labels behind prompts, each of which is read once. The
// number of passes and of their tokens never depends on what the model answers, so a blind server
// learns nothing of the labels from them.

#include <array>
#include <atomic>
#include <cstddef>
#include <span>
#include <vector>

#include "clinical/classification/label_tree.hpp"
#include "model/transformer/decoder.hpp"
#include "task/config/task_config.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::task {

class LabelScorer {
 public:
  using Probabilities = std::vector<std::vector<double>>;  ///< by prompt, then by choice

  /// `session` must outlive the scorer. Errors: those of label_branches and of the tokenizer.
  static Result<LabelScorer> create(const TaskModel& session, const TaskConfig& task);

  /// Returns the most tokens that follow a prompt.
  std::size_t answer_tokens() const { return answer_tokens_; }

  /// Scores all prompts side by side; the caller minds the memory of their caches. Errors:
  /// cancelled (by `stop`), out_of_range (logits that are no numbers), those of Decoder.
  Result<Probabilities> score(const model::Decoder& decoder, std::span<const TokenIds> prompts,
                              const std::atomic<bool>& stop) const;

 private:
  class Sequences;
  explicit LabelScorer(const model::ModelConfig& config) : config_{&config} {}
  Status choose_one(Sequences& sequences, Probabilities& labels) const;
  Status ask_each(Sequences& sequences, Probabilities& labels) const;

  const model::ModelConfig* config_;
  std::size_t labels_ = 0, answer_tokens_ = 0;
  std::vector<LabelBranch> branches_;  ///< with multi_label, the one between yes and no
  std::vector<TokenIds> questions_;    ///< of multi_label, each up to that branch
  std::array<TokenIds, 2> replies_;    ///< yes and no from that branch on
};

}  // namespace hippocrypt::task
