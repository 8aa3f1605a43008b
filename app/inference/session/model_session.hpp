#pragma once
// A model at work: what its user named, opened, with an oracle for its matrices.

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/inference/session/model_flags.hpp"
#include "app/inference/session/note_model.hpp"
#include "app/inference/session/oracle_session.hpp"
#include "hippocrypt/gradient_engine.hpp"
#include "hippocrypt/result.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/transformer.hpp"
#include "task/task_model.hpp"

namespace hippocrypt::app {

/// Says what a model is opened for, and thereby which encoders are refused before they are read.
enum class ModelUse : std::uint8_t {
  text,    ///< all
  task,    ///< those without a head
  either,  ///< the same, with the remedy for text
  states   ///< none
};

class ModelSession final : public task::TaskModel, public NoteModel {
 public:
  /// A blind server sees token counts only as powers of two. Errors: invalid_config (a flag),
  /// those of with_base_model, open_model, open_adapter and OracleSession::create, or with --site
  /// those of load_site_of, ask_servers and take_oracle_parts. `stop` takes the place of the
  /// options' token, and must outlive the session.
  static Result<std::unique_ptr<ModelSession>> open(const ModelOptions& flags,
                                                    const std::atomic<bool>& stop,
                                                    ModelUse use = ModelUse::text);
  /// Opens a run's model with local_options(), and shares the run's PyTorch worker if it has one.
  /// Without an adapter, an encoder has the run's layers and an untrained head.
  static Result<std::unique_ptr<ModelSession>> of_run(
      const federation::FederationConfig& config, const std::string& adapter,
      const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running = {});
  /// Returns an encoder with an untrained head for `task`, which stands for the base model in
  /// comparisons. It needs no weights, and only a task may use it. Returns null for a decoder.
  static Result<std::unique_ptr<ModelSession>> untrained_encoder(const ModelOptions& flags,
                                                                 const task::TaskConfig& task);
  ModelSession(const ModelSession&) = delete;
  ModelSession& operator=(const ModelSession&) = delete;

  const model::ModelBundle& bundle() const override { return bundle_; }
  /// Null without one, and where it is a part of the weights.
  const model::LoraAdapter* adapter() const { return adapter_ ? &*adapter_ : nullptr; }
  bool has_server() const override { return oracle_ && oracle_->has_server(); }
  const task::TaskConfig& task() const override { return task_; }
  Result<task::TaskConfig> settled(const task::TaskConfig& flags,
                                   std::span<const notes::Note> input) const override;
  Result<std::unique_ptr<task::Predictor>> predictor(const task::Request& request) override;
  std::size_t invocation_tokens() const override {
    return adapter_ ? adapter_->config().invocation().size() : 0;
  }
  model::SentenceSelector selector() const override {
    return adapter_ ? selector_of(*adapter_) : model::SentenceSelector{};
  }
  double default_threshold() const override { return TaskModel::default_threshold(); }
  std::string origin_mark() const override { return row_mark(); }
  Result<std::string> output_digest() override;
  Result<std::string> portable_digest() override;
  const OracleSession& oracle() const { return *oracle_; }
  OracleSession& oracle() { return *oracle_; }
  /// Replaces the adapter by one that is in no file. No view may exist yet.
  void use_adapter(model::LoraAdapter adapter, task::TaskConfig task) {
    adapter_ = std::move(adapter);
    task_ = std::move(task);
    prefix_.reset();
  }

  /// Lets the task's prompts be shared with other sessions (Decoder::use_prompt_store).
  void use_prompt_store(std::shared_ptr<model::PromptStore> store) { prompts_ = std::move(store); }

  /// The views below must not outlive the session.
  model::Transformer transformer();
  model::Decoder decoder(std::size_t positions) override;
  model::Decoder task_decoder(const task::TaskConfig& asked, std::size_t positions) override;
  /// Returns the prefix for batches of a task's training sequences, or null if it has no examples.
  Result<std::shared_ptr<const model::PromptPrefix>> batch_prefix(const task::TaskConfig& asked);
  Result<model::LossReport> losses(const model::Batch& batch) override {
    return transformer().evaluate(batch, adapter());
  }
  const model::ClassifierHead* head() const override { return head_ ? &*head_ : nullptr; }
  const Matrix* trained_head() const override {
    return adapter_ && adapter_->config().has_head() ? &adapter_->head() : nullptr;
  }
  std::span<const float> name_values() const override {
    return adapter_ ? adapter_->names().values() : std::span<const float>{};
  }
  Result<Matrix> hidden_states(const model::Batch& batch) override;
  std::size_t parallel_batches() const override;
  /// Returns how many threads may each read documents of their own with the head.
  std::size_t document_threads();
  bool pads_windows() const override { return pads_windows_; }
  bool has_finer_weights() const override { return finer_ != nullptr; }
  Result<Matrix> finer_hidden_states(const model::Batch& batch) override;

  /// The ids of a text as the model expects them at the start of a sequence. Errors: those of
  /// Tokenizer::encode.
  Result<std::vector<std::uint32_t>> encode(std::string_view text) const;
  /// The token that the model expects before every text, if any.
  std::optional<std::uint32_t> start_token() const;
  task::TokenIds stop_tokens() const override;

 private:
  static Result<std::unique_ptr<ModelSession>> open_locally(const ModelOptions& flags,
                                                            const OnNotice& say,
                                                            const std::atomic<bool>& stop,
                                                            std::size_t layers = 0);
  static Result<std::unique_ptr<ModelSession>> open_at_site(const ModelOptions& flags,
                                                            const OnNotice& note,
                                                            const std::atomic<bool>& stop,
                                                            ModelUse use);
  static Result<std::unique_ptr<ModelSession>> open_in_engine(
      const ModelOptions& flags, const federation::EngineConfig& engine, const OnNotice& say,
      const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running = {});
  Status open_head(const OnNotice& note);
  Status use_untrained_head(const task::TaskConfig& task, std::size_t layer);
  Status choose_trips(const OnNotice& note);
  ModelSession(model::ModelBundle bundle, model::TransformerOptions options)
      : bundle_{std::move(bundle)}, options_{options} {}

  model::ModelBundle bundle_;  // without the matrices, which the oracle has
  model::TransformerOptions options_;
  std::optional<model::LoraAdapter> adapter_;
  task::TaskConfig task_;
  std::shared_ptr<model::PrefixCache> prefix_;  ///< of the task that was asked last
  std::shared_ptr<model::PromptStore> prompts_;
  std::unique_ptr<OracleSession> oracle_;
  std::size_t two_trip_tokens_ = 0;
  bool pads_windows_ = false;  ///< in an engine; never for a run, whose scores are released
  std::optional<model::ClassifierHead> head_;
  std::shared_ptr<const model::PackedWeights> finer_;
};

}  // namespace hippocrypt::app
