#pragma once
// Internal to actors/simulation: the actors of one federation.

#include <atomic>
#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <memory>

#include "actors/in_process_model.hpp"
#include "actors/interfaces.hpp"
#include "actors/simulation.hpp"
#include "federation/client/training/work_slots.hpp"

namespace hippocrypt::actors {

/// Holds what everybody starts from.
struct SharedStart {
  model::LoraAdapter adapter;
  Hash256 weights{};  ///< names the frozen weights
  InProcessModel shared = {};
  std::shared_ptr<federation::WorkSlots> slots = {};  ///< null: all hospitals work at once
};

/// What a run is made of, besides what everybody starts from.
struct FederationParts {
  const SimulationOptions& options;
  std::filesystem::path run_folder;
  const SharedStart& start;
  std::shared_ptr<federation::RunJournal> journal;  ///< to go on from, if anything is in it
  caf::actor observer;
  std::shared_ptr<const std::atomic<std::uint32_t>> rounds_over;  ///< as far as it has heard
  /// If it is set, the round under way is the last one.
  std::shared_ptr<const std::atomic<bool>> has_enough;
};

class HospitalSpawner;

/// Ends its actors when it dies.
class SimulatedFederation {
 public:
  /// Errors: those of RunJournal::load, of secagg::Params and of identity keys.
  static Result<std::unique_ptr<SimulatedFederation>> create(caf::actor_system& system,
                                                             const FederationParts& parts);
  ~SimulatedFederation();
  SimulatedFederation(const SimulatedFederation&) = delete;
  SimulatedFederation& operator=(const SimulatedFederation&) = delete;

  const AggregatorActor& aggregator() const { return aggregator_; }

 private:
  SimulatedFederation() = default;
  AggregatorActor aggregator_;
  BlindServerActor server_;
  std::shared_ptr<HospitalSpawner> hospitals_;
};

}  // namespace hippocrypt::actors
