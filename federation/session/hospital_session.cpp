#include "federation/session/hospital_session.hpp"

#include <algorithm>
#include <utility>

#include "hippocrypt/check.hpp"

namespace hippocrypt::federation {

HospitalSession::HospitalSession(Parts parts) : parts_{std::move(parts)} {
  HIPPOCRYPT_CHECK(parts_.secure == nullptr || (parts_.journal && parts_.random));
  if (parts_.secure) SecureAttempt::forget_old_secrets(parts_.folder, *parts_.journal);
}

void HospitalSession::reach(std::string_view point) const {
  if (parts_.on_point && round_) parts_.on_point(point, round_->id.round);
}

Heartbeat HospitalSession::heartbeat() const {
  return {parts_.hospital, round_ ? round_->id.round : 0};
}

SessionActions HospitalSession::on_frame(ByteView frame) {
  SessionActions out;
  const auto refuse = [&out](const Error& error) {
    out.emplace_back(TellHospital{
        0, Notice::info("message_refused", "received an invalid message: " + to_string(error))});
  };
  auto message = decode_one_of<RoundStart, RoundChange, RoundMessage, RoundSummary, FinalEvaluation,
                               FinalAdapter, RunEnded>(frame);
  if (!message) {
    refuse(message.error());
    return out;
  }
  const Handle handle{
      [&](RoundStart& start) { on_start(received_start(std::move(start)), out); },
      [&](const RoundChange& change) {
        // After a refusal, the heartbeat names another round, which brings the whole start.
        auto start = received_start(change, start_);
        start ? on_start(std::move(*start), out) : refuse(start.error());
      },
      [&](const RoundMessage& part) { on_message(part, out); },
      [&](const RoundSummary& summary) { on_summary(summary, out); },
      [](const FinalEvaluation&) {},  // The run's observer keeps it.
      [&](FinalAdapter& final) {
        end_attempt(out);
        out.emplace_back(FinishRun{std::move(final)});
      },
      [&](RunEnded& end) {
        end_attempt(out);
        out.emplace_back(LeaveRun{std::move(end.reason)});
      },
  };
  std::visit(handle, *message);
  return out;
}

void HospitalSession::on_start(ReceivedStart start, SessionActions& out) {
  const AttemptId id{start->round, start->attempt};
  if (round_ && id < round_->id) {
    out.emplace_back(TellHospital{
        id.round,
        Notice::info("message_refused", "received the start of an attempt that is over")});
    return;
  }
  const Hash256 hash = start->hash();
  const Hash256 first = round_ && round_->id.round == id.round ? round_->start : hash;
  if (!round_ || round_->id != id) {
    end_attempt(out);
    round_ = Round{};  // clang 14 refuses emplace() for a nested class
    round_->id = id;
    round_->start = first;
    reach("round announced");
  }
  if (round_->is_broken) return;
  // An update from the first adapter would otherwise go into a sum that is bound to the second.
  if (hash != first) {
    return give_up_attempt(
        {Errc::tampered, "the aggregator sent two different adapters for one round"}, out);
  }
  start_ = std::move(start);
  if (parts_.secure != nullptr && round_->secure == nullptr) {
    auto attempt = SecureAttempt::open(
        {parts_.secure, *parts_.journal, parts_.folder, *parts_.random, parts_.on_point}, id, hash);
    if (!attempt) return give_up_attempt(attempt.error(), out);
    round_->secure = std::move(attempt).value();
  }
  if (round_->secure) out.emplace_back(SendFrame{encode(round_->secure->advert())});
  if (!round_->update) train(out);
}

void HospitalSession::train(SessionActions& out) {
  if (!training_) {
    training_ = start_->round;
    out.emplace_back(TrainRound{start_});
  } else if (*training_ != start_->round) {
    if (!next_) out.emplace_back(StopTraining{});
    next_ = start_;
  }
}

SessionActions HospitalSession::on_trained(Update update) {
  SessionActions out;
  training_.reset();
  const bool is_current = round_ && update.round == round_->id.round;
  if (next_ && round_ && next_->round == round_->id.round && !is_current) {
    training_ = next_->round;
    out.emplace_back(TrainRound{std::exchange(next_, {})});
    return out;
  }
  next_.reset();
  if (!is_current || round_->is_broken) return out;
  update.hospital = parts_.hospital;
  update.attempt = round_->id.attempt;
  if (update.status != UpdateStatus::contributed) {
    out.emplace_back(TellHospital{update.round, Notice::info("round_skipped", update.reason)});
  }
  if (update.status != UpdateStatus::contributed && !update.share) {
    send_status(update.status, out);
  } else if (round_->secure) {
    round_->update = std::move(update);
    send_masked(out);
  } else {
    out.emplace_back(SendFrame{encode(for_aggregator(std::move(update)))});
  }
  return out;
}

void HospitalSession::send_status(UpdateStatus status, SessionActions& out) {
  const Update none{parts_.hospital, round_->id.round, round_->id.attempt, status, {}, {}};
  out.emplace_back(SendFrame{encode(none)});
}

/// As soon as both the update and the masks are there.
void HospitalSession::send_masked(SessionActions& out) {
  if (!round_->update || !round_->secure->can_mask()) return;
  auto masked = round_->secure->mask(round_->update->values, round_->update->share.get());
  if (!masked) return give_up_attempt(masked.error(), out);
  round_->update.reset();
  if (masked->clamped > 0) {
    out.emplace_back(TellHospital{
        round_->id.round,
        Notice::info("update_clamped",
                     std::to_string(masked->clamped) +
                         " values of the update are beyond secagg.range and were clamped")});
  }
  out.emplace_back(SendFrame{std::move(masked->frame)});
}

void HospitalSession::on_message(const RoundMessage& message, SessionActions& out) {
  const AttemptId id{message.round, message.attempt};
  if (!round_ || id != round_->id || !round_->secure || round_->is_broken ||
      message.hospital != parts_.hospital) {
    return;  // late, or none of this hospital's
  }
  auto answer = round_->secure->answer(message);
  if (!answer) return give_up_attempt(answer.error(), out);
  if (*answer) {
    out.emplace_back(SendFrame{encode(**answer)});
  } else {
    send_masked(out);
  }
}

/// The aggregator hears only that this hospital is not in the attempt.
void HospitalSession::give_up_attempt(const Error& error, SessionActions& out) {
  round_->is_broken = true;
  round_->update.reset();
  out.emplace_back(TellHospital{
      round_->id.round, Notice::info("round_skipped", "takes no part in attempt " +
                                                          std::to_string(round_->id.attempt) +
                                                          ": " + to_string(error))});
  send_status(UpdateStatus::failed, out);
}

void HospitalSession::on_summary(const RoundSummary& summary, SessionActions& out) {
  if (round_ && AttemptId{summary.round, summary.attempt} >= round_->id) end_attempt(out);
  if (summary.outcome == RoundOutcome::retried) return;
  const auto& all = summary.contributed;
  const bool counted = summary.outcome == RoundOutcome::closed &&
                       std::find(all.begin(), all.end(), parts_.hospital) != all.end();
  out.emplace_back(SettleRound{summary.round, counted});
}

void HospitalSession::end_attempt(SessionActions& out) {
  if (!round_ || !round_->secure) return;
  if (const auto ended = round_->secure->end(); !ended) {
    out.emplace_back(
        TellHospital{round_->id.round, Notice::info("not_saved", to_string(ended.error()))});
  }
  round_->secure.reset();
  round_->update.reset();
  round_->is_broken = true;  // nothing more is said in it
}

}  // namespace hippocrypt::federation
