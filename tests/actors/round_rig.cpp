#include "tests/actors/round_rig.hpp"

#include <caf/all.hpp>
#include <chrono>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "actors/actor_threads.hpp"
#include "actors/observer.hpp"
#include "base/phase_timer.hpp"
#include "base/random.hpp"
#include "federation/client/state/round_state.hpp"
#include "federation/secagg/aggregator/secagg_collector.hpp"
#include "hippocrypt/check.hpp"
#include "tests/actors/stand_ins.hpp"

namespace hippocrypt::stand_ins {
namespace {

using actors::deliver_atom;
using Clock = std::chrono::steady_clock;

/// Everybody's part in secure aggregation; no runs without it.
struct SecureParts {
  std::vector<std::shared_ptr<const federation::SecureRun>> runs;  // one a hospital
  std::optional<federation::CollectorFactory> collectors;
};

SecureParts secure_parts(const RoundRigOptions& options, const std::vector<std::string>& names) {
  SecureParts parts;
  if (!options.masked) return parts;
  namespace secagg = federation::secagg;
  SystemRandom random;
  std::vector<secagg::Member> members;
  std::vector<std::shared_ptr<const secagg::IdentityKey>> keys;
  for (const auto& name : names) {
    keys.push_back(
        std::make_shared<const secagg::IdentityKey>(secagg::IdentityKey::create(random)));
    members.push_back({name, keys.back()->public_part(), 1});
  }
  const auto roster =
      std::make_shared<const secagg::Roster>(secagg::Roster::create(std::move(members)).value());
  const auto params =
      secagg::Params::create({.weights = std::vector<std::uint32_t>(names.size(), 1)}).value();
  for (std::size_t i = 0; i < names.size(); ++i) {
    parts.runs.push_back(std::make_shared<const federation::SecureRun>(
        federation::SecureRun{"bench", names[i], params, roster, keys[i], 1}));
  }
  parts.collectors =
      secagg::secagg_collectors({params, roster, "bench", options.values, 1}).value();
  return parts;
}

/// Every round has the same update, kept as a hospital keeps what it trained before it leaves.
StandIn idle_worker(const std::string& name, const std::filesystem::path& folder,
                    const Hash256& identity, std::size_t count) {
  const auto set_up = [=] {
    return actors::HospitalReady{federation::Join{name, {}, identity},
                                 federation::HospitalJournal::open(folder, {}).value()};
  };
  const auto train =
      [=, values = std::vector<float>(count, 1e-3F)](const federation::RoundStart& start) {
        federation::RoundState state;
        state.round = start.round;
        state.start = federation::start_hash(start.values);
        state.training.values = values;
        const auto kept = federation::save_round_state(folder / "rounds.state", state);
        HIPPOCRYPT_CHECK(kept.has_value());
        federation::Update update;
        update.hospital = name;
        update.round = start.round;
        update.attempt = start.attempt;
        update.values = std::move(state.training.values);
        return update;
      };
  return {set_up, train};
}

/// When the rounds ended, as the observer hears it.
std::vector<double> listen(caf::scoped_actor& observer) {
  std::vector<double> ends;
  bool is_over = false;
  const auto begin = Clock::now();
  while (!is_over) {
    observer->receive(
        [&](deliver_atom, const actors::HeardPointer& heard) {
          const auto* round = std::get_if<events::Round>(std::get_if<Event>(heard.get()));
          if (round != nullptr && round->is_closed()) {
            ends.push_back(seconds_since(begin));
          }
          is_over |= std::holds_alternative<federation::FinalAdapter>(*heard);
          if (const auto* report = std::get_if<federation::Report>(heard.get())) {
            std::fprintf(stderr, "%s: %s\n", report->hospital.c_str(), report->failure.c_str());
            is_over = true;
          }
        },
        caf::after(std::chrono::seconds{60}) >> [&is_over] { is_over = true; });
  }
  return ends;
}

}  // namespace

std::vector<double> time_rounds(const RoundRigOptions& options) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < options.hospitals; ++i) {
    names.push_back("hospital-" + std::to_string(i + 1));
    std::filesystem::create_directories(options.folder / names.back());
  }
  actors::ActorThreads threads;
  caf::scoped_actor observer{threads.system};
  const SecureParts secure = secure_parts(options, names);
  auto spec = plain_aggregator(names, options.values, options.folder, observer);
  spec->coordinator.rounds = static_cast<std::uint32_t>(options.rounds);
  if (secure.collectors) spec->collectors = *secure.collectors;
  spec->chunk_bytes = std::size_t{spec->coordinator.rules.chunk_kib} * 1024;
  const auto aggregator = threads.system.spawn(actors::fedavg_aggregator, std::move(spec));
  std::vector<actors::HospitalClientActor> hospitals;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto folder = options.folder / names[i];
    const auto run = options.masked ? secure.runs[i] : nullptr;
    const Hash256 identity = run ? run->identity->public_part() : Hash256{};
    auto hospital = stand_in_hospital(
        names, i, idle_worker(names[i], folder, identity, options.values), observer);
    hospital->options.folder = folder;
    hospital->secure = run;
    hospital->secure_random = std::make_shared<SystemRandom>();
    hospital->aggregator = aggregator;
    hospitals.push_back(
        threads.system.spawn<caf::detached>(actors::hospital_client, std::move(hospital)));
  }
  const auto ends = listen(observer);
  for (const auto& hospital : hospitals) actors::end_actors(hospital);
  actors::end_actors(aggregator);
  std::vector<double> durations;
  for (std::size_t i = 1; i < ends.size(); ++i) durations.push_back(ends[i] - ends[i - 1]);
  return durations;
}

}  // namespace hippocrypt::stand_ins
