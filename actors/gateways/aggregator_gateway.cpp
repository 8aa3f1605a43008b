#include "actors/gateways/aggregator_gateway.hpp"

#include <caf/all.hpp>
#include <optional>
#include <utility>

#include "actors/gateways/sparse_log.hpp"
#include "actors/observer.hpp"
#include "base/net/identity/revoked.hpp"

namespace hippocrypt::actors {
namespace {

struct AggregatorGatewayState {
  static constexpr const char* name = "aggregator_gateway";
  AggregatorGatewaySpec spec;
  net::LinkPointer link;  ///< null while there is no session
  bool is_welcome = false;
  bool keeps_witnesses = false;  ///< the aggregator does
  HospitalActor hospital;        ///< that has joined
  std::optional<Frame> join;     ///< said again in every session
  std::optional<Frame> report;   ///< of the used models, until it is sent
  bool has_origin = false;       ///< in this session
  std::string last_refusal;      ///< told already
  Reminder<std::chrono::steady_clock> reminder;

  void note(const Notice& notice) const { tell_note(spec.observer, spec.hospital, notice); }
};

using GatewaySelf = AggregatorGatewayActor::stateful_pointer<AggregatorGatewayState>;

void send(GatewaySelf self, net::Lane lane, LinkMessageType type, const Frame& frame) {
  const auto& state = self->state;
  if (state.link && state.is_welcome) send_or_close(*state.link, lane, type, frame);
}

/// In the lane of the signs of life, so that none of them overtakes it.
void send_join(GatewaySelf self) {
  const auto& state = self->state;
  if (!state.join) return;
  if (state.spec.is_short_of_budget) {
    const federation::Update skip{
        state.spec.hospital, 0, 0, federation::UpdateStatus::sat_out, {}, {}};
    send(self, net::Lane::control, LinkMessageType::deliver, frame_of(skip));
  }
  send(self, net::Lane::control, LinkMessageType::join, *state.join);
}

/// It takes the lane of updates, so the aggregator has it before the first of them.
void send_report(GatewaySelf self) {
  auto& state = self->state;
  if (!state.join || !state.report) return;
  send(self, net::Lane::data, LinkMessageType::used_models, *state.report);
  state.report.reset();
}

void on_origin(GatewaySelf self, const federation::RunOrigin& origin) {
  auto& state = self->state;
  if (state.spec.check_origin) {
    const auto report = state.spec.check_origin(origin.document);
    if (!report) {
      state.link->close("it refuses a model that the run depends on");
      state.link = nullptr;
      return;
    }
    if (!std::exchange(state.has_origin, true)) state.report = *report;
    send_report(self);
  }
  tell(state.spec.observer, origin);
}

void on_witness(GatewaySelf self, const federation::LedgerWitness& witness) {
  auto& state = self->state;
  state.keeps_witnesses = true;
  if (witness.sealed.empty() || !state.spec.check_witness) return;
  const Status goes_on = state.spec.check_witness(witness.sealed);
  if (goes_on) return;
  state.link->close("its privacy ledger is not the one it had before");
  state.link = nullptr;
}

void on_inbound(GatewaySelf self, const LinkEvent& message) {
  auto& state = self->state;
  if (message.link != state.link) return;
  const Frame frame = message.frame();
  if (message.type() == LinkMessageType::welcome) {
    state.is_welcome = true;
    const auto welcome = federation::decode<federation::Welcome>(*frame.bytes);
    tell(state.spec.observer, welcome ? Heard{*welcome} : Heard{welcome.error()});
    send_join(self);
  } else if (message.type() == LinkMessageType::deliver) {
    if (const auto witness = federation::decode<federation::LedgerWitness>(*frame.bytes)) {
      return on_witness(self, *witness);
    }
    if (const auto origin = federation::decode<federation::RunOrigin>(*frame.bytes)) {
      return on_origin(self, *origin);
    }
    if (const auto notice = federation::decode<federation::SiteNotice>(*frame.bytes)) {
      return tell_note(state.spec.observer, "aggregator", Notice::info("waiting", notice->text));
    }
    if (!state.hospital) {
      // It is not ready yet, but may be told to leave.
      const auto end = federation::decode<federation::RunEnded>(*frame.bytes);
      if (end) tell(state.spec.observer, *end);
      return;
    }
    // The credit goes with the copy that waits for the answer.
    self->request(state.hospital, caf::infinite, deliver_atom::value, frame)
        .then([message] {}, [message](const caf::error&) {});
  } else {
    state.link->close("a message of type " + std::to_string(message.inbound.message.type) +
                      ", which no aggregator sends");
  }
}

void on_refused(AggregatorGatewayState& state, const LinkEvent& event) {
  if (net::is_revocation(event.reason)) {
    *state.spec.is_shut_out = true;
    return tell(state.spec.observer, revoked_hospital_error());
  }
  const auto now = std::chrono::steady_clock::now();
  std::string text =
      "the aggregator at " + event.address + " cannot be reached: " + event.reason.detail;
  if (text == state.last_refusal) {  // it may take hours
    if (!state.reminder.is_due(now)) return;
    state.note(Notice::info(
        "waiting", "still waiting: " + text +
                       "; if it is gone for good, stop this process, and `hippocrypt finish RUN` "
                       "keeps the model of a run that has begun"));
    return;
  }
  state.reminder.begin(now);
  state.last_refusal = text;
  state.note(Notice::info("unreachable", std::move(text)));
}

void on_event(GatewaySelf self, const LinkEvent& event) {
  auto& state = self->state;
  switch (event.kind) {
    case LinkEvent::Kind::up:
      state.note(Notice::info("connected",
                              "connected to the aggregator at " + event.link->peer().address));
      *state.spec.is_up = true;
      state.link = event.link;
      state.is_welcome = state.keeps_witnesses = state.has_origin = false;
      return state.last_refusal.clear();
    case LinkEvent::Kind::message:
      return on_inbound(self, event);
    case LinkEvent::Kind::down:
      state.note(
          Notice::info("disconnected", "disconnected from the aggregator: " + event.reason.detail));
      *state.spec.is_up = false;
      if (state.link == event.link) state.link = nullptr;
      return;
    case LinkEvent::Kind::cut:
      return state.note(Notice::info("connection_lost",
                                     "connection to the aggregator lost: " + event.reason.detail));
    case LinkEvent::Kind::resumed:
      return state.note(Notice::info("reconnected", "reconnected to the aggregator"));
    case LinkEvent::Kind::replaced:
      *state.spec.is_shut_out = true;
      return tell(state.spec.observer,
                  Error{Errc::invalid_config,
                        event.reason.detail +
                            ": another process takes part for this hospital; stop one of the two"});
    case LinkEvent::Kind::refused:
      return on_refused(state, event);
  }
}

/// Signs of life overtake what is long.
net::Lane lane_of(const Frame& frame) {
  const bool is_short = frame.bytes->size() <= net::LinkLimits{}.control_bytes;
  return is_short && federation::decode<federation::Heartbeat>(*frame.bytes) ? net::Lane::control
                                                                             : net::Lane::data;
}

AggregatorGatewayActor::behavior_type aggregator_gateway(GatewaySelf self,
                                                         AggregatorGatewaySpec spec) {
  self->state.spec = std::move(spec);
  return {
      [self](join_atom, const HospitalActor& hospital, const Frame& frame) {
        self->state.hospital = hospital;
        self->state.join = frame;
        send_join(self);
        send_report(self);
      },
      [self](deliver_atom, const Frame& frame) {
        send(self, lane_of(frame), LinkMessageType::deliver, frame);
      },
      [](tick_atom) {},
      [self](const LinkEvent& event) { on_event(self, event); },
      [self](budget_atom, const Frame& frame) {
        send(self, net::Lane::data, LinkMessageType::budget_report, frame);
      },
      [self](witness_atom, const Frame& frame) {
        if (!self->state.keeps_witnesses) return;
        send(self, net::Lane::data, LinkMessageType::ledger_witness, frame);
      },
      [self](close_atom, const std::string& reason) {
        if (self->state.link) self->state.link->close(reason);
      },
  };
}

}  // namespace

AggregatorGatewayActor spawn_aggregator_gateway(caf::actor_system& system,
                                                AggregatorGatewaySpec spec) {
  return system.spawn(aggregator_gateway, std::move(spec));
}

}  // namespace hippocrypt::actors
