#include "actors/hospital_worker.hpp"

#include <caf/all.hpp>

#include "actors/hospital_events.hpp"
#include "actors/observer.hpp"
#include "base/file.hpp"
#include "federation/aggregator/run_store.hpp"
#include "federation/client/backend/caught_server.hpp"
#include "federation/client/backend/own_check_key.hpp"

namespace hippocrypt::actors {
namespace {

using WorkerSelf = HospitalWorkerActor::stateful_pointer<HospitalWorkerState>;

const std::string& name_of(WorkerSelf self) {
  const auto& options = self->state.spec.options;
  return options.config->hospitals[options.index].name;
}

void note(WorkerSelf self, const Notice& notice) {
  tell_note(self->state.spec.observer, name_of(self), notice);
}

void note_warnings(WorkerSelf self) {
  for (const Notice& warning : self->state.hospital->take_warnings()) note(self, warning);
}

/// A backup of the run's folder does not restore the privacy account, so the mark lies beside that.
Status watch_journal(const federation::HospitalOptions& options,
                     federation::HospitalJournal& journal) {
  const auto& config = *options.config;
  if (!config.shares_noise() || config.privacy.ledger == federation::LedgerPlace::run) return {};
  const Hash256 name =
      Sha256{}.add_field(options.run).add(options.roster).add_u64(options.index).finish();
  return journal.watch_for_rollback(options.ledger.parent_path() / "progress" / to_hex(name));
}

Status set_up(WorkerSelf self, HospitalReady& ready) {
  auto& state = self->state;
  auto& options = state.spec.options;
  options.interrupt = state.spec.stop;
  HIPPOCRYPT_TRY(state.lock, FileLock::take(options.folder / "lock"));
  if (options.config->encryption.uses_server()) {
    HIPPOCRYPT_TRY_VOID(federation::check_server_not_caught(options.folder));
    state.transport =
        std::make_unique<CafTransport>(self->system(), state.spec.server, state.spec.deadline,
                                       *state.spec.stop, state.spec.directory);
  }
  const federation::Watcher watcher{
      [self](const Notice& notice) { note(self, notice); },
      [&state] { return *state.spec.stop || state.spec.signals->stop; }};
  HIPPOCRYPT_TRY(state.hospital,
                 federation::Hospital::create(options, state.transport.get(), watcher));
  std::vector<federation::Setting> identity = state.hospital->identity();
  if (const auto& notes = options.resources.notes)
    notes->restore_fingerprints(options.index, identity);
  HIPPOCRYPT_TRY(ready.journal, federation::HospitalJournal::open(options.folder, identity));
  HIPPOCRYPT_TRY_VOID(watch_journal(options, *ready.journal));
  if (state.spec.signals->stop) return Error{Errc::cancelled, "the run is over already"};
  for (const Notice& notice : opening_notices(*state.hospital)) note(self, notice);
  const std::string unchecked = federation::unchecked_server_warning(*options.config);
  if (!unchecked.empty()) note(self, Notice::warning("unchecked_server", unchecked));
  HIPPOCRYPT_TRY_VOID(state.hospital->measure_start(watcher));
  note_warnings(self);
  tell(state.spec.observer, heldout_size(*state.hospital));
  ready.join = state.hospital->join();
  return {};
}

/// Where the configuration asks for it; otherwise, or where it cannot be had, unknown.
double heldout_loss(WorkerSelf self, const federation::RoundStart& start) {
  auto& state = self->state;
  constexpr double unknown = federation::metrics::unknown;
  const auto& config = *state.spec.options.config;
  if (start.round > config.training_rounds() || !config.simulation.evaluates_before(start.round))
    return unknown;
  const auto loss = state.hospital->measure(start);
  if (loss && config.keeps_best()) {
    tell(state.spec.observer,
         federation::MeasuredAdapter{name_of(self), start.round - 1, *loss, start.values});
  }
  if (loss) return *loss;
  note(self,
       Notice::info("not_measured", "no held-out loss in round " + std::to_string(start.round) +
                                        ": " + to_string(loss.error())));
  return unknown;
}

/// A hospital that has caught its blind server, or whose engine has failed, leaves the run before
/// it pays for another lot.
bool withdraws(WorkerSelf self) {
  const auto& hospital = self->state.hospital;
  const Status verdict = hospital ? hospital->verdict() : Status{};
  if (verdict) return false;
  if (!self->state.spec.options.config->encryption.engine.is_external()) {
    const Status kept =
        federation::remember_caught_server(self->state.spec.options.folder, verdict.error());
    if (!kept) note(self, Notice::info("not_saved", to_string(kept.error())));
  }
  self->send(self->state.spec.client, ready_atom::value,
             std::make_shared<HospitalReady>(HospitalReady{verdict.error(), {}}));
  return true;
}

/// Keeps the model of the round before, so that the hospital can finish without the aggregator.
void keep_last_round(WorkerSelf self, const federation::RoundStart& start) {
  const federation::HospitalOptions& options = self->state.spec.options;
  if (start.round < 2 || start.round > options.config->training_rounds() + 1 ||
      !self->state.hospital->check_global(start.values))
    return;
  const federation::RunStore store{options.run_folder};
  const Status kept = store.save_global(start.round - 1, start.values);
  if (!kept) return note(self, Notice::info("not_saved", to_string(kept.error())));
  store.forget_other_globals(start.round - 1);
}

void train(WorkerSelf self, const federation::RoundStart& start) {
  auto& spec = self->state.spec;
  if (spec.keeps_last_round) keep_last_round(self, start);
  const auto on_step = [&](const federation::StepReport& report) {
    tell(spec.observer, Event{events::Step{name_of(self), start.round,
                                           static_cast<std::uint32_t>(report.step), report.loss}});
  };
  const double before_it = heldout_loss(self, start);
  if (withdraws(self)) return;
  const RoundBeginning began{self->state.hospital->traffic(), before_it};
  auto update = self->state.hospital->train(start, spec.signals->stop, on_step);
  if (const auto wraps = wrap_warning(self->state.hospital->oracle())) note(self, *wraps);
  note_warnings(self);
  tell(spec.observer, Event{part_in_round(*self->state.hospital, update.round, began, update.status,
                                          update.reason)});
  if (!withdraws(self)) self->send(spec.client, trained_atom::value, std::move(update));
}

void finish(WorkerSelf self, federation::Report report) {
  note_warnings(self);
  tell(self->state.spec.observer, heldout_size(*self->state.hospital));
  tell(self->state.spec.observer, std::move(report));
  if (!withdraws(self)) self->send(self->state.spec.client, finish_atom::value);
}

}  // namespace

HospitalWorkerActor::behavior_type hospital_worker(WorkerSelf self,
                                                   std::shared_ptr<HospitalWorkerSpec> spec) {
  self->state.spec = std::move(*spec);
  return {
      [self](join_atom) {
        auto ready = std::make_shared<HospitalReady>();
        if (auto status = set_up(self, *ready); !status) ready->join = status.error();
        if (withdraws(self)) return;
        self->send(self->state.spec.client, ready_atom::value, std::move(ready));
      },
      [self](train_atom, const federation::ReceivedStart& start) { train(self, *start); },
      [self](settle_atom, std::uint32_t round, bool counted) {
        self->state.hospital->settle(round, counted);
      },
      [self](finish_atom, const federation::FinalAdapter& final) {
        finish(self, self->state.hospital->finish(final));
      },
      [self](finish_atom) { finish(self, self->state.hospital->leave()); },
  };
}

}  // namespace hippocrypt::actors
