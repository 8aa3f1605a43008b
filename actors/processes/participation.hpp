#pragma once
// A hospital's part in a real federation: its connection to the aggregator, its actor, and the
// gateway between them.

#include <caf/scoped_actor.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "actors/gateways/aggregator_gateway.hpp"
#include "actors/gateways/server_connections.hpp"
#include "actors/hospital_spec.hpp"
#include "actors/observer.hpp"
#include "actors/processes/hospital_process.hpp"
#include "actors/run_folder.hpp"
#include "base/net/identity/trust_anchor.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/secagg/client/identity_key.hpp"

namespace hippocrypt::actors {

/// The federation's hospital, and what of it this process decides.
struct Own {
  const HospitalProcessOptions& options;
  const federation::HospitalConfig& hospital;
  net::TrustAnchor authority;
  std::shared_ptr<const federation::secagg::IdentityKey> identity;
};

/// Why the hospital's ledger or the run's origin forbids it to take part; told by the gateway's
/// thread.
class LedgerRefusal {
 public:
  Status keep(Status status) {
    const std::lock_guard lock{mutex_};
    if (!status) error_ = status.error();
    return status;
  }
  Status status() const {
    const std::lock_guard lock{mutex_};
    return error_ ? Status{*error_} : Status{};
  }

 private:
  mutable std::mutex mutex_;
  std::optional<Error> error_;
};

/// Returns this hospital's report, if there is any. Errors: unsupported (the aggregator takes
/// none), those of ReceivedOrigin::decode, admit_dependencies and check_start.
Result<std::optional<Frame>> answer_origin(const HospitalProcessOptions& options,
                                           ByteView document);

/// Ends connection and actor when it dies. `system` and `own` must outlive it.
class Participation {
 public:
  Participation(caf::actor_system& system, const Own& own);
  ~Participation();
  Participation(const Participation&) = delete;
  Participation& operator=(const Participation&) = delete;

  /// Errors: those of net::Connector::start.
  Status connect();
  /// Errors: those of ServerConnections::start.
  Status start_hospital(const RunResult& result, const SecurePart& secure);

  /// What there is to hear, for at most a tenth of a second.
  void receive(const std::function<void(const Heard&)>& hear);
  /// How the hospital's actor ended, once it has; all that it had to say has been heard then.
  const std::optional<std::string>& hospital_end() const { return end_; }
  /// Another process has taken this one's place at the aggregator, or the certificate is revoked.
  bool is_shut_out() const { return *is_shut_out_; }
  /// Errors: tampered (the ledger is older than what the aggregator has kept).
  Status ledger_status() const { return refusal_->status(); }
  /// Errors: those of admit_dependencies and of HospitalProcessOptions::check_start.
  Status origin_status() const { return origin_refusal_->status(); }

  void report_budget(const federation::BudgetStatement& statement);
  /// Has the aggregator keep where the ledger ends now.
  void leave_witness();
  /// Tells the aggregator that this hospital needs nothing more, and waits until it knows.
  void say_done();

 private:
  void reload();

  caf::actor_system& system_;
  const Own& own_;
  caf::scoped_actor self_;
  caf::actor observer_;
  std::shared_ptr<LedgerRefusal> refusal_ = std::make_shared<LedgerRefusal>();
  std::shared_ptr<LedgerRefusal> origin_refusal_ = std::make_shared<LedgerRefusal>();
  std::shared_ptr<std::atomic<bool>> is_shut_out_ = std::make_shared<std::atomic<bool>>(false);
  AggregatorGatewayActor gateway_;
  std::unique_ptr<ServerConnections> servers_;
  HospitalClientActor hospital_;
  std::optional<std::string> end_;
  std::unique_ptr<net::Connector> connector_;
};

}  // namespace hippocrypt::actors
