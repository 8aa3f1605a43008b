#pragma once
// A model at work: what its user named, opened, with an oracle for its matrices.

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/inference/model_flags.hpp"
#include "app/inference/oracle_session.hpp"
#include "hippocrypt/gradient_engine.hpp"
#include "hippocrypt/result.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/source/open_model.hpp"
#include "model/transformer/decoder.hpp"
#include "model/transformer/transformer.hpp"
#include "notes/task.hpp"

namespace hippocrypt::app {

class ModelSession {
 public:
  /// The oracle's products are of as many tokens as there are. Errors: invalid_config (a flag),
  /// those of with_base_model, open_model, open_adapter and OracleSession::create, or with --site
  /// those of load_site_of, ask_servers and take_oracle_parts. `stop` takes the place of the
  /// options' token, and must outlive the session.
  static Result<std::unique_ptr<ModelSession>> open(const ModelOptions& flags,
                                                    const std::atomic<bool>& stop);
  /// Opens a run's model with local_options(), and shares the run's PyTorch worker if it has one.
  static Result<std::unique_ptr<ModelSession>> of_run(
      const federation::FederationConfig& config, const std::string& adapter,
      const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running = {});
  ModelSession(const ModelSession&) = delete;
  ModelSession& operator=(const ModelSession&) = delete;

  const model::ModelConfig& config() const { return bundle_.model.config; }
  const model::ModelBundle& bundle() const { return bundle_; }
  /// Null without one, and where it is a part of the weights.
  const model::LoraAdapter* adapter() const { return adapter_ ? &*adapter_ : nullptr; }
  /// Returns the task that the adapter or the merged model records; its type is none without one.
  const notes::Task& task() const { return task_; }
  const OracleSession& oracle() const { return *oracle_; }
  OracleSession& oracle() { return *oracle_; }
  /// Replaces the adapter by one that is in no file. No view may exist yet.
  void use_adapter(model::LoraAdapter adapter, notes::Task task) {
    adapter_ = std::move(adapter);
    task_ = std::move(task);
  }

  /// The views below must not outlive the session.
  model::Transformer transformer();
  /// For sequences of up to `positions` tokens.
  model::Decoder decoder(std::size_t positions);

  /// The ids of a text as the model expects them at the start of a sequence. Errors: those of
  /// Tokenizer::encode.
  Result<std::vector<std::uint32_t>> encode(std::string_view text) const;
  /// The token that the model expects before every text, if any.
  std::optional<std::uint32_t> start_token() const;
  /// The tokens that end a text: those that the model's files name, and the one that ends a message
  /// of its conversations.
  std::vector<std::uint32_t> stop_tokens() const;

 private:
  static Result<std::unique_ptr<ModelSession>> open_locally(const ModelOptions& flags,
                                                            const OnNotice& say,
                                                            const std::atomic<bool>& stop);
  static Result<std::unique_ptr<ModelSession>> open_at_site(const ModelOptions& flags,
                                                            const OnNotice& note,
                                                            const std::atomic<bool>& stop);
  static Result<std::unique_ptr<ModelSession>> open_in_engine(
      const ModelOptions& flags, const federation::EngineConfig& engine, const OnNotice& say,
      const std::atomic<bool>& stop, const std::shared_ptr<GradientEngine>& running = {});
  Status choose_trips(const OnNotice& note);
  ModelSession(model::ModelBundle bundle, model::TransformerOptions options)
      : bundle_{std::move(bundle)}, options_{options} {}

  model::ModelBundle bundle_;  // without the matrices, which the oracle has
  model::TransformerOptions options_;
  std::optional<model::LoraAdapter> adapter_;
  notes::Task task_;
  std::unique_ptr<OracleSession> oracle_;
  std::size_t two_trip_tokens_ = 0;
};

}  // namespace hippocrypt::app
