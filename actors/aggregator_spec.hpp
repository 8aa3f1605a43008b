#pragma once
// What an aggregator starts with, made from a configuration: the same in a simulation and in a
// process of its own.

#include "actors/fedavg_aggregator.hpp"
#include "actors/secure_terms.hpp"
#include "federation/common/federation_config.hpp"
#include "federation/common/run_settings.hpp"
#include "hippocrypt/notice.hpp"
#include "model/lora/lora_adapter.hpp"

namespace hippocrypt::actors {

struct AggregatorParts {
  const federation::FederationConfig& config;
  const model::ModelConfig& model_config;
  const model::LoraAdapter& adapter;                ///< that the run starts from
  std::shared_ptr<federation::RunJournal> journal;  ///< to go on from, if anything is in it
  /// Null: every update is seen.
  const SecureTerms* secure = nullptr;
  caf::actor observer;
  bool hospitals_return = false;
  federation::CrashHook on_point;
  /// Folder of the adapter that a new run begins from; empty: `adapter`.
  std::filesystem::path continues = {};
};

/// Errors: those of RunJournal and of secagg_collectors.
Result<std::shared_ptr<AggregatorSpec>> make_aggregator_spec(const AggregatorParts& parts);

/// One line for people: what the aggregator can see.
Notice describe(const SecureTerms* secure);

}  // namespace hippocrypt::actors
