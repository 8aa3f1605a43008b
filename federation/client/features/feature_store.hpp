#pragma once
// The whitened rows that a hospital's notes give a head. They are patient data and are never sent.

#include <filesystem>
#include <memory>
#include <span>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/hospital_data.hpp"
#include "federation/client/features/whitening.hpp"
#include "model/lora/lora_adapter.hpp"
#include "task/heads/head.hpp"

namespace hippocrypt::federation {

/// All references and spans must outlive the store.
struct FeatureSource {
  const FederationConfig& config;
  const model::ModelConfig& shape;
  const model::ClientWeights& weights;
  HospitalOracle& oracle;           ///< Its capacity changes.
  model::LoraAdapter adapter;       ///< Its LoRA part is applied, and its head is ignored.
  std::span<const DataUnit> units;  ///< as bound_feature_units() has left them
  std::span<const TokenSequence> heldout;
  /// It is whitening_text() for an encoder. For a decoder, it is the task's examples, if it has
  /// any.
  std::span<const TokenSequence> public_text;
  /// The hospital's private folder in the run. If it is empty, nothing is kept for a restart.
  std::filesystem::path folder = {};
  std::size_t threads = 1;
  std::span<const TokenSequence> synthetic = {};  ///< from synthetic_units()
};

class FeatureStore {
 public:
  /// Computes the whitening and the features, except for what an earlier process has stored for the
  /// same notes, model and adapter. Errors: cancelled, io, not_finite, those of the backend.
  static Result<std::unique_ptr<FeatureStore>> open(FeatureSource source,
                                                    const Watcher& watcher = {});
  virtual ~FeatureStore() = default;

  virtual const Whitening& whitening() const = 0;
  /// Returns whether the features are those under the LoRA part of this adapter.
  virtual bool is_for(const model::LoraAdapter& adapter) const = 0;

  /// Must precede rows_of() for a batch's units. It computes those that open() has left for later,
  /// and never asks a blind server. Errors: io, those of the backend.
  virtual Status fetch(std::span<const std::size_t> units) = 0;
  /// Returns z (rows, hidden + 1) and the targets for all sequences of a unit. Many
  /// threads may call it at once. Errors: io.
  virtual Result<task::HeadRows> rows_of(std::size_t unit) const = 0;
  /// Returns the same for all held-out sequences.
  virtual Result<task::HeadRows> heldout_rows() const = 0;

  /// Returns the same for each synthetic unit.
  virtual std::span<const task::HeadRows> synthetic_rows() const = 0;
};

/// Returns the public sequences that the whitening is fitted to. Errors: the tokenizer's.
Result<std::vector<TokenSequence>> whitening_text(const FederationConfig& config,
                                                  const TextCodec& codec,
                                                  const model::ModelConfig& shape);

/// Leaves each unit the windows whose features are stored. Errors: invalid_config (the notes exceed
/// the public bounds that the traffic to a blind server is derived from).
Status bound_feature_units(const FederationConfig& config, std::vector<DataUnit>& units);

/// Returns the tokens of all windows of the units.
std::uint64_t stored_tokens(std::span<const DataUnit> units);

/// Returns a warning if head.tokens would save much traffic to a blind server.
std::optional<Notice> padding_warning(const FederationConfig& config,
                                      std::span<const DataUnit> units);

/// Deletes the features in a hospital's folder.
void remove_features(const std::filesystem::path& folder);

}  // namespace hippocrypt::federation
