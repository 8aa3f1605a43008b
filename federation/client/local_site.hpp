#pragma once
// A hospital's bench: weights that stay with it, data, ledger, engine and trainer, over an oracle
// that somebody else owns. A federation's hospital and a hospital by itself both work at one.

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/client/backend/run_model.hpp"
#include "federation/client/data/forward_inputs.hpp"
#include "federation/client/training/local_plan.hpp"
#include "federation/client/training/local_trainer.hpp"
#include "privacy/ledger/ledger.hpp"

namespace hippocrypt::federation {

struct LocalSiteOptions {
  std::shared_ptr<const FederationConfig> config;  ///< of all; needed
  std::size_t index = 0;                           ///< which of config.hospitals
  std::filesystem::path ledger;  ///< of the run; not looked at with one in the ledger home
  /// Keeps the head of a ledger in the ledger home; empty: nobody does.
  std::filesystem::path run_folder;
  privacy::LedgerMode ledger_mode = privacy::LedgerMode::create_if_missing;
  std::string run;  ///< name stamped into the ledger
  /// File of the secret that DP-Forward's noise follows from, made if there is none; empty: in
  /// memory only, so that every site charges again.
  std::filesystem::path noise_seed;
  /// Draws the noise, and the batches of a run that has noise; null: the operating system's.
  std::shared_ptr<StepRandom> random;
  std::size_t threads = 1;
  bool fill_passes = true;  ///< where there is a server; false is a bug, planted by audits
  Hash256 roster{};         ///< It identifies the hospitals that share the noise, if any do.
  /// An activated adapter's inputs are all computed before the first step, for whoever times steps.
  bool computes_all_inputs = false;
};

class LocalSite {
 public:
  /// `oracle` must outlive the site. With DP-Forward its release is charged here, before anything
  /// is computed from it. Errors: those of Ledger::open, PrivacyEngine::create,
  /// NoiseSeed::load_or_create, EmbeddingRelease::pay and AdapterOptimizer::create.
  static Result<std::unique_ptr<LocalSite>> create(
      LocalSiteOptions options, const model::ModelConfig& model_config,
      std::shared_ptr<const model::ClientWeights> weights, LocalPlan plan,
      model::LinearOracle& oracle);
  LocalSite(const LocalSite&) = delete;
  LocalSite& operator=(const LocalSite&) = delete;

  /// Calibrates the checked scale and finds or computes the hidden states, inputs or features,
  /// where the configuration asks for them. `oracle` is the site's own, and its capacity changes.
  /// Afterwards the model evaluates only this site's notes. Errors: cancelled, io, those of the
  /// oracle.
  Status prepare(HospitalOracle& oracle, const Watcher& watcher = {});
  /// Finds or computes a head's features under the LoRA part of `first`, unless the model has
  /// them. Errors: those of prepare().
  Status prepare_features(HospitalOracle& oracle, const model::LoraAdapter& first,
                          const Watcher& watcher);
  /// Returns the values that the run begins with: those of a continued adapter, or start_values().
  Result<std::vector<float>> first_values() const;
  /// These are the two halves of prepare(), for whoever times them.
  Status prepare_scale(HospitalOracle& oracle);
  Status prepare_states(HospitalOracle& oracle, const Watcher& watcher);

  /// Returns an engine that charges this site's ledger. Errors: those of PrivacyEngine::create.
  Result<privacy::PrivacyEngine> make_engine(const privacy::DpSgdParams& params, std::size_t units);

  const FederationConfig& config() const { return *options_.config; }
  const std::string& run() const { return options_.run; }
  std::size_t index() const { return options_.index; }
  const HospitalConfig& hospital() const { return options_.config->hospitals[options_.index]; }
  const std::string& name() const { return hospital().name; }
  const model::ModelConfig& model_config() const { return model_config_; }
  LocalModel& model() { return *model_; }
  LocalTrainer& trainer() { return *trainer_; }
  privacy::PrivacyEngine& engine() { return *engine_; }
  const privacy::Ledger& ledger() const { return ledger_; }
  StepRandom& random() { return *random_; }
  /// DP-Forward's inputs; null where it is not used.
  const ForwardInputs* forward() const { return forward_ ? &*forward_ : nullptr; }
  /// One line for people: which earlier runs count; empty with a ledger of the run.
  const std::string& account_note() const { return account_note_; }
  /// The trained values of the adapter as it starts.
  const std::vector<float>& start_values() const { return start_values_; }
  const Hash256& adapter_hash() const { return adapter_hash_; }
  const Hash256& data_fingerprint() const { return data_fingerprint_; }
  const DataReport& data_report() const { return data_report_; }
  const std::vector<TokenSequence>& heldout() const { return heldout_; }
  std::size_t train_units() const { return train_units_; }

 private:
  LocalSite(LocalSiteOptions options, const model::ModelConfig& model_config,
            std::shared_ptr<const model::ClientWeights> weights, const LocalPlan& plan,
            privacy::Ledger ledger);
  /// Epsilon assumes secret batches. A run without noise has none, and draws each batch from the
  /// seed and the step's number, so that it can be repeated.
  privacy::UniformSource& sampler();
  std::filesystem::path cache_folder() const;
  Status delete_at_end(const std::filesystem::path& cached) const;
  Status prepare_hidden_states(HospitalOracle& oracle, const Watcher& watcher);
  Status prepare_inputs(HospitalOracle& oracle, const Watcher& watcher);
  Result<HiddenStates> compute_states(const HiddenStates::Source& source, HospitalOracle& oracle,
                                      const Watcher& watcher);
  Result<HiddenStates> compute_by_micro_batch(const HiddenStates::Source& source,
                                              HospitalOracle& oracle, const Watcher& watcher);
  std::filesystem::path features_folder() const;
  void begin_step(std::uint64_t step);
  Status set_up_forward(const LocalPlan& plan, const Hash256& dataset);
  Status set_up_trainer(LocalPlan plan, model::LinearOracle& backend);

  LocalSiteOptions options_;
  model::ModelConfig model_config_;
  std::shared_ptr<const model::ClientWeights> weights_;
  std::vector<float> start_values_;
  Hash256 adapter_hash_, data_fingerprint_;
  DataReport data_report_;
  std::vector<TokenSequence> heldout_, public_text_, synthetic_;
  std::size_t train_units_;
  privacy::Ledger ledger_;
  privacy::DatasetId dataset_;
  std::string account_note_;
  std::shared_ptr<StepRandom> random_;
  privacy::SeededUniformSource seeded_;
  privacy::SecretUniformSource secret_;
  std::optional<privacy::PrivacyEngine> engine_;
  std::optional<ForwardInputs> forward_;
  std::optional<HiddenStates> states_;
  std::optional<LocalModel> model_;  // after the inputs that it uses
  std::optional<LocalTrainer> trainer_;
};

}  // namespace hippocrypt::federation
