#pragma once
// What a task needs of an open model.

#include "model/core/batch.hpp"
#include "model/core/classifier_head.hpp"
#include "model/lora/sentence_selector.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/decoder_fwd.hpp"
#include "task/sequences/text_codec.hpp"

namespace hippocrypt::task {

/// A generated fact below this confidence is nearly always a quotation that decoding has forced.
inline constexpr double forced_fact_confidence = 0.001;
/// A trained head's confidences are roughly calibrated, and facts below this one lower its F1.
inline constexpr double trained_head_threshold = 0.3;

class TaskModel {
 public:
  virtual ~TaskModel() = default;

  virtual const model::ModelBundle& bundle() const = 0;
  /// Returns the task that the adapter or the merged model records; without one it is undeclared.
  virtual const TaskConfig& task() const = 0;
  /// Returns whether a blind server sees the number and the sizes of the products.
  virtual bool has_server() const = 0;
  /// Returns a view for sequences of up to `positions` tokens, which must not outlive the model.
  virtual model::Decoder decoder(std::size_t positions) = 0;
  /// Does the same for the prompts of a task, whose public beginning the model may compute only
  /// once.
  virtual model::Decoder task_decoder(const TaskConfig& asked, std::size_t positions);
  /// Returns how many tokens activate the adapter, or 0 if it is plain.
  virtual std::size_t invocation_tokens() const { return 0; }
  /// Returns the adapter's sentence selector, which must not outlive the model.
  virtual model::SentenceSelector selector() const { return model::SentenceSelector{}; }
  /// Returns the mark that its outputs must carry if it is not private; else nothing.
  virtual std::string origin_mark() const { return {}; }
  /// Returns the tokens that end a text or a message of a conversation.
  virtual TokenIds stop_tokens() const = 0;
  virtual Result<model::LossReport> losses(const model::Batch& batch) = 0;
  /// Returns the head of an encoder that was fine-tuned elsewhere, or null.
  virtual const model::ClassifierHead* head() const = 0;
  /// Returns the head of one of our runs, as (outputs of task(), hidden + 1), or null.
  virtual const Matrix* trained_head() const { return nullptr; }
  /// Returns that head's further values, if it has name features.
  virtual std::span<const float> name_values() const { return {}; }
  /// Returns (hidden, tokens) after the layer that the head reads, or else after the last.
  virtual Result<Matrix> hidden_states(const model::Batch& batch) = 0;
  /// Returns for how many batches at once the model has threads.
  virtual std::size_t parallel_batches() const = 0;
  /// Returns whether the windows of a batch are padded to the longest one.
  virtual bool pads_windows() const { return false; }
  /// Returns whether finer_hidden_states(), which is slower and more exact, may be called. That is
  /// never so with a blind server, which would learn from the repeated work.
  virtual bool has_finer_weights() const = 0;
  virtual Result<Matrix> finer_hidden_states(const model::Batch& batch) = 0;

  bool has_head() const { return head() != nullptr || trained_head() != nullptr; }
  double default_threshold() const {
    return trained_head() != nullptr ? trained_head_threshold : forced_fact_confidence;
  }
  /// Names what has learned task(), for messages.
  const char* learner() const { return has_head() ? "the model" : "the adapter"; }
  const model::ModelConfig& config() const { return bundle().model.config; }
  TextCodec codec(const TaskConfig& asked) const {
    return {.tokenizer = bundle().tokenizer,
            .special = bundle().special,
            .chat = asked.writes_answers() ? bundle().chat : std::nullopt,
            .task = asked,
            .is_encoder = config()->is_encoder(),
            .invocation_tokens = invocation_tokens()};
  }
};

}  // namespace hippocrypt::task
