#include "actors/hospital_client.hpp"

#include <caf/all.hpp>
#include <chrono>
#include <cmath>

#include "actors/observer.hpp"
#include "federation/common/parts/parts.hpp"

namespace hippocrypt::actors {
namespace {

using ClientSelf = HospitalClientActor::stateful_pointer<HospitalState>;

const std::string& name_of(ClientSelf self) {
  const auto& options = self->state.spec.options;
  return options.config->hospitals[options.index].name;
}

void note(ClientSelf self, std::uint32_t round, Notice notice) {
  tell_note(self->state.spec.observer, name_of(self), std::move(notice), round);
}

void send_up(ClientSelf self, const Frame& frame) {
  for (const auto& piece : self->state.splitter.split(frame)) {
    self->send(self->state.spec.aggregator, deliver_atom::value, piece);
  }
}

/// The hospital cannot take part; the aggregator hears only that.
void give_up(ClientSelf self, const Error& error) {
  note(self, 0, Notice::info("hospital_failed", to_string(error)));
  tell_failure(self->state.spec.observer, name_of(self), to_string(error));
  tell(self->state.spec.observer, error.with_detail(name_of(self) + ": " + error.detail));
  const federation::Update none{name_of(self), 0, 0, federation::UpdateStatus::failed, {}, {}};
  send_up(self, frame_of(none));
  self->quit();
}

class ActionVisitor {
 public:
  explicit ActionVisitor(ClientSelf self) : self_{self} {}

  void operator()(federation::SendFrame& action) const {
    send_up(self_, Frame{SharedBytes{std::move(action.frame)}});
    reach("sent");
  }
  void operator()(federation::TrainRound& action) const {
    self_->state.signals->stop = false;
    self_->send(self_->state.worker, train_atom::value, std::move(action.start));
  }
  void operator()(const federation::StopTraining&) const { self_->state.signals->stop = true; }
  void operator()(const federation::SettleRound& action) const {
    self_->send(self_->state.worker, settle_atom::value, action.round, action.counted);
  }
  void operator()(federation::FinishRun& action) const {
    reach("final adapter came");
    self_->send(self_->state.worker, finish_atom::value, std::move(action.final));
  }
  void operator()(const federation::LeaveRun& action) const {
    auto& state = self_->state;
    note(self_, state.session->heartbeat().round,
         Notice::info("run_stopped", "the run stopped before its last round: " + action.reason));
    state.signals->stop = true;
    self_->send(state.worker, finish_atom::value);
  }
  void operator()(const federation::TellHospital& action) const {
    note(self_, action.round, action.notice);
  }

 private:
  void reach(std::string_view point) const {
    const auto& hook = self_->state.spec.options.on_point;
    if (hook) hook(point, self_->state.session->heartbeat().round);
  }
  ClientSelf self_;
};

void act(ClientSelf self, federation::SessionActions actions) {
  for (auto& action : actions) std::visit(ActionVisitor{self}, action);
}

/// Heartbeats make the aggregator wait while the stored rows are computed.
bool beats_while_preparing(ClientSelf self) {
  return federation::Parts{*self->state.spec.options.config}.stored_rows().has_value();
}

void on_ready(ClientSelf self, HospitalReady& ready) {
  auto& state = self->state;
  if (!ready.join) return give_up(self, ready.join.error());
  federation::HospitalSession::Parts parts;
  parts.hospital = name_of(self);
  parts.folder = state.spec.options.folder;
  parts.journal = std::move(ready.journal);
  parts.secure = state.spec.secure;
  parts.random = state.spec.secure_random;
  parts.on_point = state.spec.options.on_point;
  state.session.emplace(std::move(parts));
  self->send(state.spec.aggregator, join_atom::value, caf::actor_cast<HospitalActor>(self),
             frame_of(*ready.join));
  if (!beats_while_preparing(self)) self->send(self, tick_atom::value);
}

void on_whole(ClientSelf self, ByteView frame) {
  const auto& spec = self->state.spec;
  if (spec.observer_hears_aggregator) {
    auto news = federation::decode_one_of<federation::RoundSummary, federation::FinalAdapter,
                                          federation::FinalEvaluation, federation::RunEnded>(frame);
    if (news) std::visit([&](auto& message) { tell(spec.observer, std::move(message)); }, *news);
  }
  act(self, self->state.session->on_frame(frame));
}

void on_frame(ClientSelf self, const Frame& frame) {
  auto& state = self->state;
  if (!state.session) return;
  const auto chunk = federation::decode<federation::Chunk>(*frame.bytes);
  if (!chunk) return on_whole(self, *frame.bytes);
  const auto whole = state.assembler->add(*chunk);
  if (!whole) return note(self, 0, Notice::info("message_refused", to_string(whole.error())));
  if (*whole) on_whole(self, **whole);
}

void on_tick(ClientSelf self) {
  auto& state = self->state;
  send_up(self, frame_of(state.session ? state.session->heartbeat()
                                       : federation::Heartbeat{name_of(self)}));
  const double pause = state.spec.options.config->rounds.heartbeat_s;
  self->delayed_send(self, std::chrono::nanoseconds{std::llround(pause * 1e9)}, tick_atom::value);
}

void start_worker(ClientSelf self) {
  auto& state = self->state;
  const HospitalWorkerSpec& common = state.spec;
  auto work = std::make_shared<HospitalWorkerSpec>(common);
  work->client = caf::actor_cast<HospitalClientActor>(self);
  work->signals = state.signals;
  if (state.spec.make_worker) {
    state.worker = state.spec.make_worker(self->system(), std::move(work));
    self->monitor(state.worker);
  } else {
    state.worker = self->spawn<caf::detached + caf::monitored>(hospital_worker, std::move(work));
  }
  self->send(state.worker, join_atom::value);
}

}  // namespace

HospitalState::~HospitalState() {
  signals->stop = true;
  if (worker) caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
}

HospitalClientActor::behavior_type hospital_client(ClientSelf self,
                                                   const std::shared_ptr<HospitalSpec>& spec) {
  auto& state = self->state;
  state.spec = std::move(*spec);
  const auto& rules = state.spec.options.config->rounds;
  state.splitter = FrameSplitter{name_of(self), std::size_t{rules.chunk_kib} * 1024};
  state.assembler.emplace("aggregator", max_frame_bytes);
  // Without its worker a hospital can do nothing; whoever started it may start it again.
  self->set_down_handler([self](const caf::down_msg& down) { self->quit(down.reason); });
  start_worker(self);
  if (beats_while_preparing(self)) self->send(self, tick_atom::value);
  return {
      [self](deliver_atom, const Frame& frame) { on_frame(self, frame); },
      [](join_atom) {},
      [self](ready_atom, const HospitalReadyPointer& ready) { on_ready(self, *ready); },
      [self](trained_atom, federation::Update& update) {
        act(self, self->state.session->on_trained(std::move(update)));
      },
      [self](finish_atom) { self->quit(); },
      [self](tick_atom) { on_tick(self); },
  };
}

}  // namespace hippocrypt::actors
