#pragma once
// The hospital's half of a trainable part that leads a stage. It prepares the notes and a store,
// and gives the gradient sources of the stage's phases, also for the parts that join them.

#include <memory>

#include "federation/client/features/feature_store.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::federation {

class GradientSource;
struct LocalModel;
struct LossSum;

/// No patient has influenced them. FeatureSource says what they are for.
struct PublicSequences {
  std::vector<TokenSequence> text = {}, synthetic = {};
};

/// The configuration must outlive the part.
class LocalPart {
 public:
  explicit LocalPart(const FederationConfig& config) : config_{config} {}
  virtual ~LocalPart() = default;

  /// Cuts and marks the notes for the run's first stage, and returns the public text that it needs.
  /// Errors: those of bound_feature_units, check_token_bound and the tokenizer.
  virtual Result<PublicSequences> prepare_notes(const TextCodec& codec,
                                                const model::ModelConfig& shape,
                                                HospitalData& data) const = 0;
  /// Marks a sequence that an audit has made up, as a note would be marked.
  virtual void mark_trial(TokenSequence&) const {}
  /// Returns what turns hidden states into a loss, unless the model's own output does.
  virtual std::unique_ptr<const task::Head> task_head() const { return nullptr; }

  /// Finds or computes its stored rows. Errors: cancelled, io, not_finite, those of the backend.
  virtual Status open_store(const FeatureSource&, const Watcher&) { return {}; }
  virtual bool has_store() const { return false; }
  /// Returns whether it has the rows under the LoRA part of this adapter.
  virtual bool has_store_for(const model::LoraAdapter&) const { return false; }
  /// Returns null unless its store is open and has a public whitening.
  virtual const Whitening* whitening() const { return nullptr; }
  /// Sums the held-out losses from its open store, under the loaded adapter. Errors: io.
  virtual Result<LossSum> stored_loss(LocalModel& local,
                                      std::span<const TokenSequence> heldout) const;

  /// Returns the source of one step under the loaded adapter.
  virtual std::unique_ptr<GradientSource> source(LocalModel& local, const Phase& phase) const = 0;
  /// Does the same for a step on rows that the store lacks, because LoRA has changed.
  virtual std::unique_ptr<GradientSource> fresh_source(LocalModel& local, const Phase& phase) const;

 protected:
  const FederationConfig& config() const { return config_; }

 private:
  const FederationConfig& config_;
};

std::unique_ptr<LocalPart> local_lora(const FederationConfig& config);
std::unique_ptr<LocalPart> local_head(const FederationConfig& config);
std::unique_ptr<LocalPart> local_output(const FederationConfig& config);

/// Returns the half of the part that leads the run's first stage.
std::unique_ptr<LocalPart> first_local_part(const FederationConfig& config);

}  // namespace hippocrypt::federation
