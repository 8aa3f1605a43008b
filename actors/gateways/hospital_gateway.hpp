#pragma once
// Hospitals of other processes as actors of this one. Each session has a gateway: to the
// aggregator's actor it is the hospital, and what comes over the link goes to the aggregator's
// actor.

#include <caf/actor_system.hpp>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "actors/gateways/link_messages.hpp"
#include "actors/gateways/sparse_log.hpp"
#include "actors/interfaces.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/aggregator/ledger_witnesses.hpp"
#include "hippocrypt/notice.hpp"

namespace hippocrypt::actors {

/// It hears the messages of its session, and its end.
using HospitalGatewayActor = HospitalActor::extend<caf::reacts_to<LinkEvent>>;

/// Hospitals that have said that they need nothing more. For any number of threads.
class DoneHospitals {
 public:
  void insert(const std::string& name) {
    const std::lock_guard lock{mutex_};
    names_.insert(name);
  }
  void erase(const std::string& name) {
    const std::lock_guard lock{mutex_};
    names_.erase(name);
  }
  std::set<std::string> names() const {
    const std::lock_guard lock{mutex_};
    return names_;
  }

 private:
  mutable std::mutex mutex_;
  std::set<std::string> names_;
};

/// Starts a gateway for every session. For any number of threads.
class HospitalIngress final : public net::LinkEvents {
 public:
  struct Parts {
    caf::actor_system& system;  ///< outlives the ingress
    AggregatorActor aggregator;
    Frame welcome;        ///< the first that a hospital hears after its witness
    caf::actor observer;  ///< hears notes, and what hospitals report of their budgets
    /// Of all hospitals; null: none are kept.
    std::shared_ptr<federation::LedgerWitnesses> witnesses = nullptr;
    /// It follows the welcome, and precedes the next message whenever it has changed.
    std::shared_ptr<federation::StudyOrigin> origin = nullptr;
  };
  explicit HospitalIngress(Parts parts) : parts_{std::move(parts)} {}
  /// Ends all sessions and their gateways.
  ~HospitalIngress() override;

  void on_up(const net::LinkPointer& link) override;
  void on_message(const net::LinkPointer& link, net::Inbound message) override;
  void on_down(const net::LinkPointer& link, const Error& reason) override;
  void on_cut(const net::LinkPointer& link, const Error& reason) override;
  void on_resumed(const net::LinkPointer& link) override;
  void on_refused(const std::string& address, const Error& reason) override;

  /// The run stops before its end: every hospital is told why, and its session ends.
  void stop(const std::string& reason);
  /// Every hospital's people read the sentence.
  void tell_hospitals(const std::string& text);
  /// Sets the answer to status requests.
  void publish_status(const std::string& json);
  /// Hospitals that said that they have the final adapter.
  std::set<std::string> done() const { return done_->names(); }
  /// Hospitals with a session.
  std::set<std::string> present() const;
  /// Those of them whose session is not waiting for a lost connection.
  std::set<std::string> connected() const;

 private:
  HospitalGatewayActor gateway_of(const net::LinkPointer& link) const;
  void answer_status(const net::LinkPointer& link) const;
  void tell(const net::LinkPointer& link, const Notice& notice) const;

  Parts parts_;
  mutable std::mutex mutex_;
  std::map<net::LinkPointer, HospitalGatewayActor> gateways_;
  std::set<net::LinkPointer> cut_;
  std::shared_ptr<DoneHospitals> done_ = std::make_shared<DoneHospitals>();
  SharedBytes status_;
  SparseLog refusals_{std::chrono::seconds{10}};
};

}  // namespace hippocrypt::actors
