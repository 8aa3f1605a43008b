#include "actors/processes/participation.hpp"

#include <caf/all.hpp>
#include <chrono>

#include "actors/actor_threads.hpp"
#include "base/parallel.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/client/state/own_account.hpp"

namespace hippocrypt::actors {

Result<std::optional<Frame>> answer_origin(const HospitalProcessOptions& options,
                                           ByteView document) {
  HIPPOCRYPT_TRY(const auto origin, federation::ReceivedOrigin::decode(document));
  HIPPOCRYPT_TRY_VOID(privacy::admit_dependencies(
      origin.dependencies(), federation::decision_on_privacy(options.config, true)));
  if (options.check_start) HIPPOCRYPT_TRY_VOID(options.check_start(origin.first_adapter));
  if (options.inherited.empty()) return std::optional<Frame>{};
  HIPPOCRYPT_TRY_VOID(federation::check_report(options.inherited, origin.takes_not_private));
  const std::string text = federation::history_text(options.inherited.without_ledgers());
  return std::optional{Frame{SharedBytes{Bytes(text.begin(), text.end())}}};
}

Participation::Participation(caf::actor_system& system, const Own& own)
    : system_{system}, own_{own}, self_{system}, observer_{caf::actor_cast<caf::actor>(self_)} {
  const auto check = [&own, refusal = refusal_](ByteView sealed) {
    return refusal->keep(
        federation::check_ledger_witness(own.options.config, own.options.index, sealed));
  };
  const auto check_origin = [&own, refusal = origin_refusal_](ByteView document) {
    auto report = answer_origin(own.options, document);
    return report ? report : refusal->keep(report.error()).error();
  };
  gateway_ = spawn_aggregator_gateway(
      system_, {observer_, own.hospital.name, own.options.is_short_of_budget, check,
                own.options.connected, is_shut_out_, check_origin});
}

Participation::~Participation() {
  connector_.reset();
  end_actors(hospital_, gateway_);
}

Status Participation::connect() {
  HIPPOCRYPT_TRY(connector_, net::Connector::start(own_.options.aggregator,
                                                   std::make_shared<LinkRelay>(gateway_)));
  return {};
}

Status Participation::start_hospital(const RunResult& result, const SecurePart& secure) {
  const auto& options = own_.options;
  const std::string& name = own_.hospital.name;
  auto spec =
      make_hospital_spec(std::make_shared<const federation::FederationConfig>(options.config),
                         options.index, result.run_folder, options, secure);
  spec->options.threads = machine_threads();
  spec->options.on_point = options.on_point;
  if (options.config.encryption.uses_server()) {
    ServerRoutes::Options routes;
    routes.note = [observer = observer_, name](const Notice& notice) {
      tell_note(observer, name, notice);
    };
    HIPPOCRYPT_TRY(servers_, ServerConnections::start(system_, options.servers, routes));
    spec->server = servers_->actor();
    spec->directory = servers_->directory();
    spec->options.hints = options.hints;
  }
  spec->aggregator = caf::actor_cast<AggregatorActor>(gateway_);
  spec->observer = observer_;
  spec->observer_hears_aggregator = true;
  spec->keeps_last_round = true;
  hospital_ = system_.spawn(hospital_client, std::move(spec));
  self_->monitor(hospital_);
  return {};
}

void Participation::receive(const std::function<void(const Heard&)>& hear) {
  if (own_.options.reload != nullptr && own_.options.reload->exchange(false)) reload();
  self_->receive([&](deliver_atom, const HeardPointer& heard) { hear(*heard); },
                 [this](const caf::down_msg& down) { end_ = system_.render(down.reason); },
                 caf::after(std::chrono::milliseconds{100}) >> [] {});
}

void Participation::report_budget(const federation::BudgetStatement& statement) {
  caf::anon_send(gateway_, budget_atom::value, frame_of(statement));
}

void Participation::leave_witness() {
  const std::string& name = own_.hospital.name;
  const auto sealed = federation::ledger_witness(own_.options.config, own_.options.index);
  if (!sealed) {
    tell_note(
        observer_, name,
        Notice::info("ledger_witness", "the aggregator cannot be told where the ledger ends: " +
                                           to_string(sealed.error())));
  } else if (*sealed) {
    caf::anon_send(gateway_, witness_atom::value,
                   frame_of(federation::LedgerWitness{name, **sealed}));
  }
}

void Participation::say_done() {
  caf::anon_send(gateway_, close_atom::value, std::string{hospital_is_done});
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{5};
  while (*own_.options.connected && std::chrono::steady_clock::now() < until)
    receive([](const Heard&) {});
}

void Participation::reload() {
  auto status = connector_->reload();
  if (status && servers_) status = servers_->reload();
  tell_note(observer_, own_.hospital.name,
            status
                ? Notice::info("certificates_reloaded", "certificate and revocation list reloaded")
                : Notice::info("certificates_kept",
                               "kept the old certificate: " + to_string(status.error())));
}

}  // namespace hippocrypt::actors
