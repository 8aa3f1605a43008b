#include "actors/processes/aggregator_process.hpp"

#include <fmt/format.h>

#include <caf/all.hpp>
#include <cmath>
#include <map>
#include <set>

#include "actors/actor_threads.hpp"
#include "actors/aggregator_spec.hpp"
#include "actors/gateways/hospital_gateway.hpp"
#include "actors/observer.hpp"
#include "actors/processes/aggregator_run.hpp"
#include "actors/processes/allow_list.hpp"
#include "actors/processes/members.hpp"
#include "actors/processes/roll_call.hpp"
#include "actors/processes/status_keeper.hpp"
#include "actors/run_observer.hpp"
#include "base/phase_timer.hpp"
#include "federation/adapter/adapter_factory.hpp"
#include "federation/adapter/early_end.hpp"
#include "federation/adapter/reported_run.hpp"
#include "federation/adapter/start_adapter.hpp"
#include "federation/adapter/study_origin.hpp"
#include "federation/common/run_name.hpp"
#include "federation/common/site_messages.hpp"
#include "federation/report/budget_keeper.hpp"
#include "federation/report/reported_budgets.hpp"
#include "federation/report/run_start.hpp"
#include "model/files/open_weights.hpp"

namespace hippocrypt::actors {
namespace {

using Clock = std::chrono::steady_clock;

/// How long sessions may take to end once they were told to.
constexpr std::chrono::seconds patience{5};

struct Start {
  model::ModelConfig model_config;
  model::LoraAdapter adapter;
  Members members;
  std::vector<Notice> notices;  ///< about the models that it descends from
};

Result<Members> members_of(const AggregatorProcessOptions& options) {
  const auto& tls = options.listen.tls;
  HIPPOCRYPT_TRY(const auto authority, net::TrustAnchor::load(tls.authority, tls.revoked));
  return load_members(options.config, options.certificates, authority);
}

Result<Start> make_start(const AggregatorProcessOptions& options) {
  const std::string& name = options.run.empty() ? options.config.run.name : options.run;
  const auto begun =
      options.resume ? options.resume : federation::newest_run_of(options.runs, name);
  HIPPOCRYPT_TRY(auto notices, admit_start(options.config, options.continues, begun));
  HIPPOCRYPT_TRY(auto members, members_of(options));
  HIPPOCRYPT_TRY(auto model_config, model::open_config(options.config.model.path.string()));
  HIPPOCRYPT_TRY(auto adapter, federation::make_initial_adapter(options.config, model_config));
  return Start{std::move(model_config), std::move(adapter), std::move(members), std::move(notices)};
}

using CertificateTimes =
    std::pair<std::filesystem::file_time_type, std::filesystem::file_time_type>;

/// Returns when a hospital's certificate was last added, and when the revocation list changed.
CertificateTimes certificate_times(const AggregatorProcessOptions& options) {
  std::error_code ignored;
  return {std::filesystem::last_write_time(options.certificates, ignored),
          std::filesystem::last_write_time(options.listen.tls.revoked, ignored)};
}

/// The actors and the listener of a run; ends them when it dies.
class Aggregation {
 public:
  Aggregation(caf::actor_system& system, caf::actor observer)
      : system_{system}, observer_{std::move(observer)} {}
  ~Aggregation() {
    listener_.reset();
    ingress_.reset();
    end_actors(aggregator_);
  }
  Aggregation(const Aggregation&) = delete;
  Aggregation& operator=(const Aggregation&) = delete;

  Status start(const AggregatorProcessOptions& options, const Start& start, const OpenRun& run) {
    const RunResult& result = run.result;
    const auto& config = options.config;
    HIPPOCRYPT_TRY(const auto terms, secure_terms(config, start.members, result.record.run));
    HIPPOCRYPT_TRY(auto spec, make_aggregator_spec({config, start.model_config, start.adapter,
                                                    run.journal, terms.get(), observer_, true,
                                                    options.on_point, options.continues}));
    spec->coordinator.has_ended_early = federation::early_end_of(result.run_folder).has_value();
    spec->tells_times = true;
    allowed_ = std::make_shared<AllowList>(start.members);
    spec->take_shut_out = [allowed = allowed_] { return allowed->take_shut_out(); };
    aggregator_ = system_.spawn(fedavg_aggregator, std::move(spec));
    tell(describe(terms.get()));
    tell_shut_out(start.members);
    caf::anon_send(aggregator_, tick_atom::value);
    const federation::Welcome welcome{result.record.run, federation::agreed_settings(config),
                                      start.members.certificates};
    HIPPOCRYPT_TRY(std::shared_ptr<federation::LedgerWitnesses> witnesses,
                   federation::LedgerWitnesses::open(options.runs));
    HIPPOCRYPT_TRY(origin_, federation::StudyOrigin::open(config, result.run_folder));
    for (const Notice& notice : start.notices) tell(notice);
    ingress_ = std::make_shared<HospitalIngress>(HospitalIngress::Parts{
        system_, aggregator_, frame_of(welcome), observer_, std::move(witnesses), origin_});
    status_.emplace(result, options.offered_settings);
    refresh_status();
    publish_status();
    files_changed_ = certificate_times(options);
    auto listen = options.listen;
    listen.admit = [allowed = allowed_](const net::PeerInfo& peer) { return allowed->admit(peer); };
    HIPPOCRYPT_TRY(listener_, net::Listener::start(std::move(listen), ingress_));
    return {};
  }

  const AggregatorActor& aggregator() const { return aggregator_; }
  HospitalIngress& ingress() { return *ingress_; }
  std::uint16_t port() const { return listener_->port(); }

  /// What cannot be read stays as it was.
  void reload(const AggregatorProcessOptions& options) {
    files_changed_ = certificate_times(options);
    auto status = listener_->reload();
    if (status) {
      auto members = members_of(options);
      if (members) tell_shut_out(*members);
      status = members ? allowed_->replace(std::move(members).value()) : members.error();
    }
    caf::anon_send(aggregator_, tick_atom::value);
    tell(status ? Notice::info("certificates_reloaded", "certificates and revocation list reloaded")
                : Notice::info("certificates_kept",
                               "kept the old certificates: " + to_string(status.error())));
  }

  bool has_new_certificates(const AggregatorProcessOptions& options) const {
    return certificate_times(options) != files_changed_;
  }

  void update_status() {
    if (refresh_status()) publish_status();
  }
  /// Returns `names` and the hospitals for which nobody should wait.
  std::set<std::string> with_shut_out(std::set<std::string> names) const {
    for (const auto& [name, cause] : allowed_->shut_out()) names.insert(name);
    return names;
  }

  void tell_shut_out(const Members& members) {
    for (const std::string& sentence : members.shut_out_sentences())
      tell(Notice::info("connection_refused", sentence));
  }
  void tell(const Notice& notice) { tell_note(observer_, "aggregator", notice); }

 private:
  bool refresh_status() {
    const auto origin = origin_->document();
    return status_->update(ingress_->connected(), ingress_->done(), allowed_->shut_out(),
                           {origin->begin(), origin->end()});
  }

  void publish_status() {
    ingress_->publish_status(encode_study_status(status_->status()));
    const Status saved = status_->save();
    if (!saved)
      tell(Notice::info("not_saved",
                        "the study's status could not be saved: " + saved.error().detail));
  }

  caf::actor_system& system_;
  caf::actor observer_;
  AggregatorActor aggregator_;
  std::shared_ptr<HospitalIngress> ingress_;
  std::shared_ptr<AllowList> allowed_;
  std::shared_ptr<federation::StudyOrigin> origin_;
  std::optional<StatusKeeper> status_;
  CertificateTimes files_changed_;
  std::unique_ptr<net::Listener> listener_;
};

std::map<std::string, federation::secagg::PublicIdentity> keys_of(const Members& members) {
  std::map<std::string, federation::secagg::PublicIdentity> keys;
  for (const auto& member : members.facts) {
    if (member.signing_key) keys.emplace(member.identity.name, *member.signing_key);
  }
  return keys;
}

/// How a run ended; the first is the rule. `spent`: too few budgets allow another round.
enum class Ending : std::uint8_t { finished, failed, spent, stopped };

class Watch {
 public:
  Watch(caf::scoped_actor& self, const AggregatorProcessOptions& options, const Start& start,
        const RunResult& run, Aggregation& aggregation, RunObserver& observer)
      : self_{self},
        options_{options},
        record_{run.record},
        budgets_{run.run_folder, run.record, keys_of(start.members)},
        aggregation_{aggregation},
        observer_{observer},
        roll_call_{options.config.hospital_names(), first_round(options, run)} {}

  /// Until the last round is over and everybody knows.
  Ending hold_run() {
    while (!observer_.final_adapter()) {
      if (*options_.stop) return stop();
      if (!observer_.aggregator_failure().empty()) return fail();
      const auto missing = roll_call_.look(
          aggregation_.with_shut_out(aggregation_.ingress().present()), WallClock::now());
      if (missing) tell_waiting(*missing);
      hear();
    }
    const auto until = Clock::now() + options_.farewell;
    while (!everybody_is_done() && Clock::now() < until && !*options_.stop) hear();
    hear_the_rest();
    return observer_.aggregator_failure().empty() ? Ending::finished : Ending::failed;
  }

 private:
  using WallClock = std::chrono::system_clock;
  /// Until when it waits for all hospitals; nothing once a round is over.
  static std::optional<RollCall::Time> first_round(const AggregatorProcessOptions& options,
                                                   const RunResult& run) {
    if (run.record.rounds > 0) return std::nullopt;
    const std::chrono::duration<double> patience{options.config.rounds.deadline_s};
    return WallClock::now() + std::chrono::duration_cast<WallClock::duration>(patience);
  }
  void tell_waiting(const std::string& text) {
    aggregation_.tell(Notice::info("waiting", text + advice_for_coordinator(record_)));
    aggregation_.ingress().tell_hospitals(text + advice_for_hospital(record_));
  }
  void hear() {
    const bool is_asked = options_.reload != nullptr && options_.reload->exchange(false);
    if (is_asked || aggregation_.has_new_certificates(options_)) aggregation_.reload(options_);
    aggregation_.update_status();
    self_->receive([this](deliver_atom, const HeardPointer& heard) { hear(*heard); },
                   [this](const caf::down_msg& down) {
                     observer_.lose_aggregator(self_->system().render(down.reason));
                   },
                   caf::after(std::chrono::milliseconds{100}) >> [] {});
  }
  void hear_the_rest() {
    for (bool is_over = false; !is_over;) {
      self_->receive([this](deliver_atom, const HeardPointer& heard) { hear(*heard); },
                     [](const caf::down_msg&) {},
                     caf::after(std::chrono::seconds{0}) >> [&is_over] { is_over = true; });
    }
  }
  /// Statements on budgets have been checked by the gateway of their hospital.
  void hear(const Heard& heard) {
    const auto* statement = std::get_if<federation::BudgetStatement>(&heard);
    if (statement == nullptr) return observer_.hear(heard);
    if (options_.on_statement) options_.on_statement(*statement);
    const auto kept = budgets_.keep(*statement);
    if (!kept && has_lost_.insert(statement->hospital).second) {
      aggregation_.tell(Notice::info(
          "not_saved", "a reported budget could not be saved: " + to_string(kept.error())));
    }
  }
  bool everybody_is_done() const {
    return aggregation_.with_shut_out(aggregation_.ingress().done()).size() ==
           options_.config.hospitals.size();
  }
  /// The hospitals have heard why; they leave.
  void wait_for_leave() {
    const auto until = Clock::now() + patience;
    while (!aggregation_.ingress().present().empty() && Clock::now() < until) hear();
  }
  Ending stop() {
    aggregation_.ingress().stop("the aggregator was stopped; it will continue the same run");
    wait_for_leave();
    return Ending::stopped;
  }
  Ending fail() {
    aggregation_.ingress().stop(observer_.aggregator_failure());
    wait_for_leave();
    return observer_.are_budgets_spent() ? Ending::spent : Ending::failed;
  }

  caf::scoped_actor& self_;
  const AggregatorProcessOptions& options_;
  const federation::RunRecord& record_;
  federation::BudgetKeeper budgets_;
  std::set<std::string> has_lost_;  ///< hospitals of which a statement was not kept; said once
  Aggregation& aggregation_;
  RunObserver& observer_;
  RollCall roll_call_;
};

Result<Ending> hold_run(const AggregatorProcessOptions& options, const Start& start,
                        const OpenRun& run, RunObserver& observer) {
  ActorThreads threads;
  caf::scoped_actor self{threads.system};
  Aggregation aggregation{threads.system, caf::actor_cast<caf::actor>(self)};
  HIPPOCRYPT_TRY_VOID(aggregation.start(options, start, run));
  self->monitor(aggregation.aggregator());
  if (options.on_listening) options.on_listening(aggregation.port());
  const Ending ending = Watch{self, options, start, run.result, aggregation, observer}.hold_run();
  aggregation.update_status();
  return ending;
}

Status conclude(const AggregatorProcessOptions& options, const Start& start, Ending ending,
                RunObserver& observer, RunResult& result) {
  auto& record = result.record;
  if (ending == Ending::stopped) {
    return Error{Errc::cancelled,
                 fmt::format("stopped by the user after {} of {} rounds; they are kept in {}",
                             record.rounds, record.rounds_planned, result.run_folder.string())};
  }
  if (ending != Ending::finished) {
    return Error{
        ending == Ending::spent ? Errc::budget_exhausted : Errc::unavailable,
        "the run stopped: " + observer.aggregator_failure() + advice_for_coordinator(record)};
  }
  HIPPOCRYPT_TRY_VOID(observer.keep_evaluation(options.config));
  return observer.keep_adapter(options.config, start.adapter,
                               federation::reported_run(options.config, record, result.run_folder));
}

}  // namespace

Result<RunResult> run_aggregator(const AggregatorProcessOptions& options) {
  const auto began = Clock::now();
  static const std::atomic<bool> never{false};
  AggregatorProcessOptions own = options;
  if (own.stop == nullptr) own.stop = &never;
  HIPPOCRYPT_TRY(const auto start, make_start(own));
  HIPPOCRYPT_TRY(OpenRun run, open_aggregator_run(own));
  RunResult& result = run.result;
  auto& record = result.record;
  if (own.on_run_folder) HIPPOCRYPT_TRY_VOID(own.on_run_folder(result.run_folder));
  RunObserver observer{result.run_folder, record, own.on_event};
  observer.take(federation::metrics::run_start(own.config, record));
  const auto ending = hold_run(own, start, run, observer);
  if (!observer.final_adapter()) catch_up_with_journal(run);
  record.seconds += seconds_since(began);
  const Status outcome = ending ? conclude(own, start, *ending, observer, result) : ending.error();
  HIPPOCRYPT_TRY_VOID(observer.end(outcome));
  return std::move(result);
}

}  // namespace hippocrypt::actors
