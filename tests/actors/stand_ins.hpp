#pragma once
// The real actors of a federation in which nobody trains, for round_rig.cpp and for tests.

#include <caf/all.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/fedavg_aggregator.hpp"
#include "actors/hospital_client.hpp"
#include "federation/aggregator/plain_collector.hpp"
#include "federation/aggregator/strategies/fed_avg.hpp"

namespace hippocrypt::stand_ins {

/// Averages updates of `values` values in the clear, from zeros on, for three rounds that need all
/// hospitals.
inline std::shared_ptr<actors::AggregatorSpec> plain_aggregator(
    const std::vector<std::string>& hospitals, std::size_t values,
    const std::filesystem::path& folder, const caf::scoped_actor& observer) {
  auto spec = std::make_shared<actors::AggregatorSpec>();
  std::map<std::string, std::uint32_t> weights;
  for (const auto& name : hospitals) weights[name] = 1;
  spec->coordinator.hospitals = hospitals;
  spec->coordinator.rounds = 3;
  spec->coordinator.rules.quorum = static_cast<std::uint32_t>(hospitals.size());
  spec->strategy = std::make_unique<federation::FedAvg>();
  spec->collectors = [weights, values] {
    return std::make_unique<federation::PlainCollector>(weights, values);
  };
  spec->initial.resize(values);
  spec->journal =
      std::make_shared<federation::RunJournal>(federation::RunJournal::open(folder, {}).value());
  spec->observer = caf::actor_cast<caf::actor>(observer);
  return spec;
}

/// What happens in the place of a worker's set-up and training, on a thread of its own.
struct StandIn {
  std::function<actors::HospitalReady()> set_up;
  std::function<federation::Update(const federation::RoundStart&)> train;
};

inline actors::HospitalWorkerActor::behavior_type stand_in_worker(
    actors::HospitalWorkerActor::pointer self, const actors::HospitalClientActor& client,
    const StandIn& stand_in) {
  return {
      [=](actors::join_atom) {
        self->send(client, actors::ready_atom::value,
                   std::make_shared<actors::HospitalReady>(stand_in.set_up()));
      },
      [=](actors::train_atom, const federation::ReceivedStart& start) {
        self->send(client, actors::trained_atom::value, stand_in.train(*start));
      },
      [](actors::settle_atom, std::uint32_t, bool) {},
      [=](actors::finish_atom, const federation::FinalAdapter&) {
        self->send(client, actors::finish_atom::value);
      },
      [=](actors::finish_atom) { self->send(client, actors::finish_atom::value); },
  };
}

/// The hospital `index` of these, but for its aggregator.
inline std::shared_ptr<actors::HospitalSpec> stand_in_hospital(
    const std::vector<std::string>& hospitals, std::size_t index, const StandIn& stand_in,
    const caf::scoped_actor& observer, federation::FederationConfig config = {}) {
  for (const auto& name : hospitals) config.hospitals.push_back({.name = name, .notes = {}});
  auto spec = std::make_shared<actors::HospitalSpec>();
  spec->options.config = std::make_shared<const federation::FederationConfig>(std::move(config));
  spec->options.index = index;
  spec->observer = caf::actor_cast<caf::actor>(observer);
  spec->make_worker = [stand_in](caf::actor_system& system,
                                 const std::shared_ptr<actors::HospitalWorkerSpec>& work) {
    return actors::HospitalWorkerActor{
        system.spawn<caf::detached>(stand_in_worker, work->client, stand_in)};
  };
  return spec;
}

}  // namespace hippocrypt::stand_ins
