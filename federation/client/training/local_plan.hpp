#pragma once
// What can be known, and go wrong, before a hospital has an oracle: its data, the constants of its
// DP-SGD and the adapter it starts from.

#include <cstddef>

#include "federation/client/data/run_notes.hpp"
#include "federation/common/federation_config.hpp"
#include "model/lora/lora_adapter.hpp"
#include "model/source/open_model.hpp"
#include "privacy/dp_sgd/dp_sgd_params.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::federation {

struct LocalPlan {
  HospitalData data;
  privacy::DpSgdParams params;
  model::LoraAdapter adapter;
  privacy::NotesIdentity identity = {};         ///< for the account; empty with a ledger of the run
  ScoredUnits scored = {};                      ///< of [evaluation]
  std::vector<TokenSequence> public_text = {};  ///< A head's whitening is fitted to it.
  std::vector<TokenSequence> synthetic = {};    ///< These units teach its assertions.
};

/// How the opened model turns notes into ids; the bundle must outlive it.
TextCodec text_codec(const model::ModelBundle& bundle);
TextCodec text_codec(const model::ModelText& text);

/// Returns the constants of DP-SGD that the configuration gives, without the overflow of batches.
/// `is_capped` says that privacy.patients has left patients out.
privacy::DpSgdParams configured_params(const FederationConfig& config, std::size_t index,
                                       bool is_capped);

/// Tokens of one evaluation.
std::size_t eval_capacity(const EncryptionConfig& encryption);

/// Takes the notes of config.hospitals[index] from `run_notes`, or reads them if that is null.
/// Errors: those of RunNotes::take, make_hospital_data and make_initial_adapter; invalid_config
/// (lots would lose units often enough to matter for delta).
Result<LocalPlan> make_local_plan(const FederationConfig& config, std::size_t index,
                                  TextCodec codec, const model::ModelConfig& model_config,
                                  RunNotes* run_notes = nullptr);

}  // namespace hippocrypt::federation
