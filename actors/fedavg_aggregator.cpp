#include "actors/fedavg_aggregator.hpp"

#include <algorithm>
#include <caf/all.hpp>
#include <cmath>
#include <utility>

#include "actors/observer.hpp"
#include "base/phase_timer.hpp"
#include "base/resident_memory.hpp"
#include "federation/common/sender.hpp"
#include "federation/report/round_event.hpp"

namespace hippocrypt::actors {
namespace {

using Self = AggregatorActor::stateful_pointer<AggregatorState>;

void note_refusal(Self self, std::string text) {
  tell_note(self->state.spec.observer, "aggregator",
            Notice::info("message_refused", std::move(text)));
}

/// Without its files the aggregator must not go on: nothing is announced that is not durable.
void fail(Self self, const Error& error) {
  tell_failure(self->state.spec.observer, "aggregator", to_string(error));
  self->quit(caf::exit_reason::user_shutdown);
}

std::string describe(const federation::RoundSummary& summary) {
  std::string text = std::to_string(summary.contributed.size()) + " contributed";
  for (const auto& absence : summary.absent) {
    text += "; " + absence.hospital + " absent: " + to_string(absence.cause);
    const bool says_more = !absence.detail.empty() && absence.detail != to_string(absence.cause);
    if (says_more) text += ", " + absence.detail;
  }
  if (!summary.note.empty()) text += "; " + summary.note;
  return text;
}

double now_of(Self self) { return seconds_since(self->state.began); }

/// The observer does not wait for the report of who has gone for good; where the hospital has
/// reported itself, the observer keeps that.
void report_gone(Self self) {
  for (const auto& [hospital, cause] : self->state.gone) {
    tell_failure(self->state.spec.observer, hospital, cause);
  }
  self->state.gone.clear();
}

void tell_times(Self self, const events::Round& round, const std::map<std::string, double>& times) {
  for (const auto& [name, seconds] : times) {
    const auto absent = round.absent.find(name);
    const std::string status = absent == round.absent.end() ? "contributed" : absent->second.cause;
    tell(self->state.spec.observer,
         Event{events::Hospital{name, round.round, status, {}, seconds}});
  }
}

/// The observer completes it by what only it knows.
void tell_round(Self self, const federation::RoundClosed& closed) {
  auto& state = self->state;
  auto round = federation::metrics::round_of(closed.summary);
  round.aggregation_error = closed.aggregation_error;
  round.resident_bytes = resident_bytes();
  round.bytes_up = std::exchange(state.bytes_up, 0);
  round.bytes_down = std::exchange(state.bytes_down, 0);
  if (state.spec.tells_times) tell_times(self, round, closed.seconds);
  tell(state.spec.observer, federation::metrics::Event{std::move(round)});
}

class EffectVisitor {
 public:
  explicit EffectVisitor(Self self) : self_{self} {}

  bool operator()(const federation::PersistGlobal& effect) const {
    return keep(effect, "global", effect.round);
  }
  bool operator()(const federation::PersistAttempt& effect) const {
    return keep(effect, "attempt", effect.round);
  }
  bool operator()(const federation::PersistEntry& effect) const {
    return keep(effect, "entry " + std::to_string(effect.entry.kind), effect.entry.round);
  }
  bool operator()(const federation::StartRound& effect) const {
    for (auto& [to, frame] : self_->state.starts.frames_for(effect))
      send_all(to, Frame{SharedBytes{std::move(frame)}});
    reach("round announced", effect.round);
    return true;
  }
  bool operator()(const federation::Send& effect) const {
    const auto& message = effect.outgoing.message;
    send_all({effect.outgoing.to}, frame_of(message));
    reach(std::string{to_string(message.kind)} + " sent", message.round);
    return true;
  }
  bool operator()(const federation::RoundClosed& effect) const {
    const auto& summary = effect.summary;
    if (summary.outcome == federation::RoundOutcome::retried) {
      tell_note(self_->state.spec.observer, "aggregator",
                Notice::info("round_retried", "will be retried: " + describe(summary)),
                summary.round);
    }
    tell_round(self_, effect);
    return true;
  }
  bool operator()(const federation::Announce& effect) const {
    send_all(effect.to, frame_of(effect.summary));
    reach("summary sent", effect.summary.round);
    return true;
  }
  bool operator()(const federation::WakeAt& effect) const {
    const double wait = std::max(0.0, effect.time - now_of(self_));
    self_->delayed_send(self_, std::chrono::nanoseconds{std::llround(std::ceil(wait * 1e9))},
                        tick_atom::value);
    return true;
  }
  bool operator()(const federation::Finish& effect) const {
    reach("before the end", 0);
    report_gone(self_);
    if (!effect.evaluation.empty()) {
      const federation::FinalEvaluation evaluation{effect.evaluation};
      send_all(effect.to, frame_of(evaluation));
      tell(self_->state.spec.observer, evaluation);
    }
    federation::FinalAdapter final{effect.values};
    send_all(effect.to, frame_of(final));
    tell(self_->state.spec.observer, std::move(final));
    reach("end sent", 0);
    return true;
  }
  bool operator()(const federation::RunFailed& effect) const {
    report_gone(self_);
    send_all(effect.to, frame_of(federation::RunEnded{effect.detail}));
    const bool is_spent = effect.cause == federation::RunFailure::budgets_exhausted;
    tell(self_->state.spec.observer,
         Error{is_spent ? Errc::budget_exhausted : Errc::unavailable, effect.detail});
    tell_failure(self_->state.spec.observer, "aggregator", effect.detail);
    return true;  // whoever joins yet is told, too
  }
  bool operator()(const federation::Refused& effect) const {
    if (effect.error.code != Errc::stale) {
      note_refusal(self_, "refused: " + to_string(effect.error));
    }
    return true;
  }

 private:
  /// Without its files the aggregator must not go on.
  template <class Effect>
  bool keep(const Effect& effect, const std::string& what, std::uint32_t round) const {
    reach("before " + what, round);
    const auto status = self_->state.spec.journal->keep(effect);
    if (!status) fail(self_, status.error());
    reach(what + " kept", round);
    return status.has_value();
  }
  void reach(const std::string& point, std::uint32_t round) const {
    if (self_->state.spec.on_point) self_->state.spec.on_point(point, round);
  }
  void send_all(const std::vector<std::string>& names, const Frame& frame) const {
    const auto pieces = self_->state.splitter.split(frame);
    for (const auto& name : names) {
      const auto hospital = self_->state.hospitals.find(name);
      if (hospital == self_->state.hospitals.end()) continue;
      for (const auto& piece : pieces) {
        self_->state.bytes_down += piece.bytes->size();
        self_->send(hospital->second, deliver_atom::value, piece);
      }
    }
  }
  Self self_;
};

void run_effects(Self self, const federation::Effects& effects) {
  for (const auto& effect : effects) {
    if (!std::visit(EffectVisitor{self}, effect)) return;
  }
}

bool is_over(Self self) {
  const auto& core = *self->state.coordinator;
  return core.finished() || core.failed();
}

/// It cannot take part, unless it joins again.
void withdraw(Self self, const std::string& hospital, const std::string& cause) {
  self->state.gone[hospital] = cause;
  if (!is_over(self))
    tell_note(self->state.spec.observer, "aggregator",
              Notice::info("hospital_failed", hospital + " cannot take part: " + cause));
  run_effects(self, self->state.coordinator->on_withdrawn(hospital, cause, now_of(self)));
  if (is_over(self)) report_gone(self);
}

void on_join(Self self, const HospitalActor& hospital, const Frame& frame) {
  const auto join = federation::decode<federation::Join>(*frame.bytes);
  if (!join) return note_refusal(self, to_string(join.error()));
  auto& state = self->state;
  if (join->adapter_fingerprint != state.spec.adapter_fingerprint) {
    return withdraw(self, join->hospital, "it starts from a different adapter than the aggregator");
  }
  state.hospitals[join->hospital] = hospital;
  state.gone.erase(join->hospital);
  state.starts.forget(join->hospital);
  self->monitor(hospital);
  run_effects(self, state.coordinator->on_join(join->hospital, now_of(self)));
}

void on_update(Self self, federation::Update update) {
  const bool before_joining =
      update.round == 0 && update.status == federation::UpdateStatus::failed;
  if (before_joining) return withdraw(self, update.hospital, "its own log says why");
  if (update.round == 0 && update.status == federation::UpdateStatus::sat_out)
    return self->state.coordinator->on_short_budget(update.hospital);
  run_effects(self, self->state.coordinator->on_update(std::move(update), now_of(self)));
}

void on_message(Self self, ByteView frame) {
  auto message = federation::decode_one_of<federation::Heartbeat, federation::Update,
                                           federation::RoundMessage>(frame);
  if (!message) return note_refusal(self, to_string(message.error()));
  if (const auto* heartbeat = std::get_if<federation::Heartbeat>(&*message)) {
    return run_effects(self, self->state.coordinator->on_heartbeat(*heartbeat, now_of(self)));
  }
  self->state.bytes_up += frame.size();
  if (auto* update = std::get_if<federation::Update>(&*message)) {
    return on_update(self, std::move(*update));
  }
  run_effects(self, self->state.coordinator->on_message(
                        std::get<federation::RoundMessage>(std::move(*message)), now_of(self)));
}

/// A piece is a sign of life; the last one brings the whole message.
void on_frame(Self self, const Frame& frame) {
  const auto chunk = federation::decode<federation::Chunk>(*frame.bytes);
  if (!chunk) return on_message(self, *frame.bytes);
  auto& state = self->state;
  if (state.hospitals.count(chunk->sender) == 0) return;
  run_effects(self, state.coordinator->on_alive(chunk->sender, now_of(self)));
  auto& assembler =
      state.assemblers.try_emplace(chunk->sender, chunk->sender, max_frame_bytes).first->second;
  const auto whole = assembler.add(*chunk);
  if (!whole) return note_refusal(self, to_string(whole.error()));
  if (!*whole) return;
  // Who carried the pieces knows whose they are, not what is in them.
  const auto sender = federation::sender_of(**whole);
  if (sender && *sender != chunk->sender) {
    return note_refusal(self,
                        "refused: " + chunk->sender + " sent a message in the name of " + *sender);
  }
  on_message(self, **whole);
}

void on_down(Self self, const caf::down_msg& down) {
  auto& state = self->state;
  const auto ended =
      std::find_if(state.hospitals.begin(), state.hospitals.end(),
                   [&down](const auto& entry) { return entry.second.address() == down.source; });
  if (ended == state.hospitals.end()) return;
  const std::string name = ended->first;
  const bool is_cut = down.reason == caf::exit_reason::remote_link_unreachable;
  const std::string why = is_cut ? "its connection was lost" : "its actor ended";
  state.hospitals.erase(ended);
  const bool returns = state.spec.hospitals_return || (is_cut && state.spec.lost_links_return);
  if (!returns) return withdraw(self, name, why);
  const bool has_all = is_over(self) && (!down.reason || down.reason == caf::exit_reason::normal);
  if (has_all) return;
  state.gone[name] = why;
  if (is_over(self)) return report_gone(self);
  run_effects(self, state.coordinator->on_lost(name, why, now_of(self)));
}

void on_tick(Self self) {
  auto& state = self->state;
  if (state.spec.take_shut_out) {
    for (const auto& [hospital, cause] : state.spec.take_shut_out())
      withdraw(self, hospital, cause.detail);
  }
  run_effects(self, state.coordinator->on_tick(now_of(self)));
}

/// A new run, or the one that was saved. Errors: those of RoundCoordinator::resume.
Status begin(Self self, AggregatorSpec& spec) {
  auto& state = self->state;
  if (!spec.saved) {
    state.coordinator = std::make_unique<federation::RoundCoordinator>(
        std::move(spec.coordinator), std::move(spec.strategy), std::move(spec.collectors),
        std::move(spec.initial));
    return {};
  }
  HIPPOCRYPT_TRY(auto core, federation::RoundCoordinator::resume(
                                std::move(spec.coordinator), std::move(spec.strategy),
                                std::move(spec.collectors), std::move(*spec.saved), now_of(self)));
  state.coordinator = std::make_unique<federation::RoundCoordinator>(std::move(core));
  return {};
}

}  // namespace

AggregatorActor::behavior_type fedavg_aggregator(Self self, std::shared_ptr<AggregatorSpec> spec) {
  auto& state = self->state;
  state.spec = std::move(*spec);
  state.splitter = FrameSplitter{"aggregator", state.spec.chunk_bytes};
  state.starts = federation::StartSender{state.spec.round_values};
  self->set_down_handler([self](const caf::down_msg& down) { on_down(self, down); });
  if (const auto begun = begin(self, state.spec); begun) {
    run_effects(self, state.coordinator->start(now_of(self)));
  } else {
    fail(self, begun.error());
  }
  return {
      [self](join_atom, const HospitalActor& hospital, const Frame& frame) {
        on_join(self, hospital, frame);
      },
      [self](deliver_atom, const Frame& frame) { on_frame(self, frame); },
      [self](tick_atom) { on_tick(self); },
  };
}

}  // namespace hippocrypt::actors
