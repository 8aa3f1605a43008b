#pragma once
// A federation in which nobody trains, wired as a test likes: hospitals right beside the
// aggregator, or each at the far end of a link.

#include <gtest/gtest.h>

#include <caf/all.hpp>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "actors/actor_threads.hpp"
#include "actors/gateways/aggregator_gateway.hpp"
#include "actors/gateways/hospital_gateway.hpp"
#include "actors/observer.hpp"
#include "tests/actors/stand_ins.hpp"
#include "tests/support/event_line.hpp"
#include "tests/support/fake_link.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::actors {

inline const std::vector<std::string> rig_hospitals{"a", "b", "c"};

inline constexpr std::size_t rig_values = 1000;  ///< of an update

/// Whoever trains waits here until it may go on.
class Gate {
 public:
  /// Hospital and round that are held up, from now on.
  void hold(const std::string& hospital, std::uint32_t round) {
    const std::lock_guard lock{mutex_};
    held_.emplace(hospital, round);
  }
  void release(const std::string& hospital, std::uint32_t round) {
    const std::lock_guard lock{mutex_};
    held_.erase({hospital, round});
    changed_.notify_all();
  }
  void open() {
    const std::lock_guard lock{mutex_};
    held_.clear();
    changed_.notify_all();
  }
  void pass(const std::string& hospital, std::uint32_t round) {
    std::unique_lock lock{mutex_};
    waiting_.emplace(hospital, round);
    changed_.notify_all();
    changed_.wait(lock, [&] { return held_.count({hospital, round}) == 0; });
  }
  /// Whether the hospital came to train the round, in time.
  bool wait_for(const std::string& hospital, std::uint32_t round) {
    std::unique_lock lock{mutex_};
    return changed_.wait_for(lock, std::chrono::seconds{20}, [&] {
      return waiting_.count({hospital, round}) > 0;
    });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::set<std::pair<std::string, std::uint32_t>> held_, waiting_;
};

/// In the place of the worker that trains: its update depends on hospital, round and start.
inline stand_ins::StandIn scripted_worker(std::size_t index, const std::shared_ptr<Gate>& gate) {
  const std::string& name = rig_hospitals[index];
  const auto train = [=](const federation::RoundStart& start) {
    gate->pass(name, start.round);
    federation::Update update;
    update.hospital = name;
    update.round = start.round;
    for (std::size_t i = 0; i < start.values.size(); ++i) {
      update.values.push_back(0.5F * start.values[i] +
                              static_cast<float>((index + 1) * (i % 7 + 1)) *
                                  static_cast<float>(start.round) / 16);
    }
    return update;
  };
  return {[name] { return HospitalReady{federation::Join{name, {}, {}}, {}}; }, train};
}

/// What an observer has heard.
struct Log {
  std::vector<std::string> notes;
  std::vector<federation::metrics::Round> rounds;
  std::vector<federation::BudgetStatement> budgets;
  std::optional<std::vector<float>> final;

  void hear(const Heard& heard) {
    if (const auto* event = std::get_if<federation::metrics::Event>(&heard)) {
      if (auto line = test_support::event_line(*event); !line.empty()) notes.push_back(line);
      if (const auto* round = std::get_if<federation::metrics::Round>(event)) {
        rounds.push_back(*round);
      }
    } else if (const auto* adapter = std::get_if<federation::FinalAdapter>(&heard)) {
      final = adapter->values;
    } else if (const auto* budget = std::get_if<federation::BudgetStatement>(&heard)) {
      budgets.push_back(*budget);
    }
  }
  bool noted(const std::string& part) const {
    return std::any_of(notes.begin(), notes.end(),
                       [&](const auto& note) { return note.find(part) != std::string::npos; });
  }
};

/// Listens until `over` says so, at most for 30 s.
inline void listen(caf::scoped_actor& observer, Log& log, const std::function<bool()>& over) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{30};
  while (!over() && std::chrono::steady_clock::now() < until) {
    observer->receive([&](deliver_atom, const HeardPointer& heard) { log.hear(*heard); },
                      caf::after(std::chrono::milliseconds{10}) >> [] {});
  }
}

inline Frame rig_welcome() {
  federation::Welcome welcome;
  welcome.run = "rig";
  return frame_of(welcome);
}

/// The aggregator's end is left, the hospital's right.
inline std::unique_ptr<test_support::FakeLinks> session_of(net::PeerInfo hospital,
                                                           std::shared_ptr<net::LinkEvents> left,
                                                           std::shared_ptr<net::LinkEvents> right,
                                                           const net::LinkLimits& limits = {}) {
  using test_support::FakeEnd;
  return std::make_unique<test_support::FakeLinks>(
      FakeEnd{std::move(hospital), std::move(left)},
      FakeEnd{test_support::peer_info(net::Role::aggregator, "aggregator"), std::move(right)},
      limits);
}

/// The aggregator's side, and hospitals on request.
class GatewayRig {
 public:
  /// `grace_s`: longer than a busy machine may hold up a heartbeat.
  explicit GatewayRig(double grace_s = 25) : observer{system_}, far_observer{system_} {
    auto spec = stand_ins::plain_aggregator(rig_hospitals, rig_values, folder_.path(), observer);
    spec->coordinator.rules.quorum = 2;
    spec->coordinator.rules.grace_s = grace_s;
    spec->chunk_bytes = 1024;
    spec->hospitals_return = true;
    aggregator = system_.spawn(fedavg_aggregator, std::move(spec));
    ingress = std::make_shared<HospitalIngress>(HospitalIngress::Parts{
        system_, aggregator, rig_welcome(), caf::actor_cast<caf::actor>(observer)});
  }
  ~GatewayRig() {
    gate->open();
    links.clear();
    for (const auto& hospital : hospitals_) end_actors(hospital);
    for (const auto& [name, gateway] : gateways) end_actors(gateway);
    ingress.reset();
    end_actors(aggregator);
  }

  /// A hospital that knows `to` as its aggregator.
  void add_hospital(std::size_t index, const AggregatorActor& to) {
    federation::FederationConfig config;
    config.rounds.chunk_kib = 1;
    config.rounds.heartbeat_s = 0.1;
    auto spec = stand_ins::stand_in_hospital(rig_hospitals, index, scripted_worker(index, gate),
                                             far_observer, config);
    spec->aggregator = to;
    hospitals_.push_back(system_.spawn(hospital_client, std::move(spec)));
  }
  /// The gateway that stands for the aggregator at a hospital; made when it is first asked for.
  std::shared_ptr<net::LinkEvents> far_end(std::size_t index) {
    const std::string& name = rig_hospitals[index];
    const auto far = caf::actor_cast<caf::actor>(far_observer);
    if (gateways.count(name) == 0) {
      gateways[name] = spawn_aggregator_gateway(system_, {far, name});
    }
    return std::make_shared<LinkRelay>(gateways[name]);
  }
  /// A session of the hospital; one that was there before is over.
  void connect(std::size_t index) {
    const std::string& name = rig_hospitals[index];
    links.erase(name);
    links[name] =
        session_of(test_support::peer_info(net::Role::hospital, name), ingress, far_end(index));
  }
  void add_far_hospitals() {
    for (std::size_t i = 0; i < rig_hospitals.size(); ++i) {
      connect(i);
      add_hospital(i, caf::actor_cast<AggregatorActor>(gateways[rig_hospitals[i]]));
    }
  }
  /// Everything that the aggregator's observer hears until the run is over.
  Log& listen_to_the_end() {
    listen(observer, heard, [this] { return heard.final.has_value(); });
    return heard;
  }
  void listen_until(const std::function<bool()>& over) { listen(observer, heard, over); }
  /// Whether a note with this part comes in time.
  bool hears(const std::string& part) {
    listen_until([&] { return heard.noted(part); });
    return heard.noted(part);
  }

 private:
  test_support::TemporaryFolder folder_;
  caf::actor_system_config config_;
  caf::actor_system system_{config_};
  std::vector<HospitalClientActor> hospitals_;

 public:
  caf::scoped_actor observer, far_observer;
  Log heard;
  std::shared_ptr<Gate> gate = std::make_shared<Gate>();
  AggregatorActor aggregator;
  std::shared_ptr<HospitalIngress> ingress;
  std::map<std::string, AggregatorGatewayActor> gateways;  ///< at the hospitals
  std::map<std::string, std::unique_ptr<test_support::FakeLinks>> links;
};

}  // namespace hippocrypt::actors
