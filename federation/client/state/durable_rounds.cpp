#include "federation/client/state/durable_rounds.hpp"

#include "federation/client/state/durable_steps.hpp"
#include "federation/client/state/stored_shares.hpp"

namespace hippocrypt::federation {
namespace {

/// A journal of another round, or of another start, is none of this one.
Hash256 identity_of(const RoundStart& start, const Hash256& hash) {
  return Sha256{}
      .add_field("hippocrypt round 1")
      .add_u64(start.round)
      .add_field(ByteView{hash})
      .finish();
}

/// They are in the file.
void forget_vectors(RoundState& state) {
  state.training.values = {};
  state.training.optimizer = {};
}

/// The journal of another round is of no use any more.
Result<std::unique_ptr<DurableSteps>> open_steps(LocalSite& site, const DurableSteps::Terms& terms,
                                                 std::vector<float>& values) {
  auto steps = DurableSteps::open(site, terms, values);
  if (steps || steps.error().code != Errc::mismatch) return steps;
  std::error_code ignored;
  std::filesystem::remove(terms.journal, ignored);
  return DurableSteps::open(site, terms, values);
}

/// Returns the answer that a state holds, and moves the values out of it.
Update take_update(RoundState& state) {
  return {{}, state.round, 0, state.status, state.reason, std::move(state.training.values)};
}

}  // namespace

bool DurableRounds::is_begun(const std::filesystem::path& folder) {
  std::error_code ignored;
  return std::filesystem::exists(state_file(folder), ignored);
}

Result<std::unique_ptr<DurableRounds>> DurableRounds::open(LocalSite& site,
                                                           std::filesystem::path folder,
                                                           CrashHook on_point) {
  std::unique_ptr<DurableRounds> rounds{
      new DurableRounds{site, std::move(folder), std::move(on_point)}};
  HIPPOCRYPT_TRY(auto state, load_round_state(rounds->state_file()));
  if (!state) return rounds;
  rounds->before_ = {state->training.bytes_up, state->training.bytes_down};
  HIPPOCRYPT_TRY_VOID(rounds->take(std::move(state)));
  return rounds;
}

/// The trainer goes on from `state`, if there is one.
Status DurableRounds::take(std::optional<RoundState> state) {
  if (!state) return {};
  Checkpoint& training = state->training;
  const RoundValues& sent = site_.trainer().round_values();
  const std::size_t size = training.values.size();
  if (size != 0 && size != sent.all() && size != sent.at(state->round).update.count) {
    return Error{Errc::mismatch, "the saved update does not have the adapter's size"};
  }
  HIPPOCRYPT_TRY_VOID(site_.trainer().restore(std::move(training.optimizer), training.steps_done,
                                              state->next_step));
  site_.engine().restore_clip(training.clip);
  forget_vectors(*state);
  state_ = std::move(*state);
  return {};
}

void DurableRounds::adopt(RoundState kept) {
  forget_vectors(kept);
  state_ = std::move(kept);
}

Status DurableRounds::keep_start(double loss_before) {
  RoundState start = state_;
  start.training.loss_before = loss_before;
  start.training.clip = site_.engine().clip();
  start.training.optimizer = site_.trainer().optimizer_state();
  HIPPOCRYPT_TRY_VOID(save_round_state(state_file(), start));
  adopt(std::move(start));
  return {};
}

Result<std::vector<float>> DurableRounds::train_journalled(const RoundStart& start,
                                                           const Hash256& hash,
                                                           const std::atomic<bool>& stop,
                                                           const StepCallback& on_step) {
  const std::uint32_t count = site_.config().run.steps_per_round;
  const std::uint64_t end = std::uint64_t{start.round} * count;
  DurableSteps::Terms terms{
      folder_ / step_journal_file, identity_of(start, hash), end - count, end, {}};
  if (on_point_) {
    terms.on_stage = [this, round = start.round](privacy::LotStage stage) {
      reach(privacy::to_string(stage), round);
    };
  }
  site_.engine().watch(terms.on_stage);
  std::unique_ptr<DurableSteps> steps;
  const auto take_again = [&](std::vector<float>& values) -> Result<std::uint64_t> {
    HIPPOCRYPT_TRY(steps, open_steps(site_, terms, values));
    return steps->taken_again();
  };
  site_.trainer().keep_shares(
      [&](const auto& share) { return store_share(site_, folder_, start, share); });
  auto update =
      site_.trainer().train_round(start.round, count, start.values, stop, on_step, take_again);
  site_.trainer().keep_shares({});
  return update;
}

/// An update has all values when it is trained, and in a state of protocol version 5.
void DurableRounds::narrow(std::uint32_t round, std::vector<float>& update) const {
  const RoundValues& sent = site_.trainer().round_values();
  if (update.size() == sent.all()) sent.narrow(round, update);
}

Result<Update> DurableRounds::answer_again() const {
  HIPPOCRYPT_TRY(auto kept, load_round_state(state_file()));
  if (!kept) return Error{Errc::not_found, state_file().string() + " is gone"};
  narrow(kept->round, kept->training.values);
  return take_update(*kept);
}

Result<Update> DurableRounds::train(const RoundStart& start, const std::atomic<bool>& stop,
                                    const StepCallback& on_step,
                                    const std::function<Traffic()>& traffic) {
  const Hash256 hash = start.hash();
  if (start.round == state_.round && hash == state_.start) return answer_again();
  if (start.round <= state_.round) {
    return Error{Errc::stale, "round " + std::to_string(start.round) +
                                  " was requested after round " + std::to_string(state_.round) +
                                  " was answered"};
  }
  // Where to go back to.
  if (!is_begun(folder_)) HIPPOCRYPT_TRY_VOID(keep_start(state_.training.loss_before));
  reach("round begun", start.round);
  auto trained = train_journalled(start, hash, stop, on_step);
  const bool no_budget = !trained && trained.error().code == Errc::budget_exhausted;
  if (!trained) {
    HIPPOCRYPT_TRY(auto last, load_round_state(state_file()));
    HIPPOCRYPT_TRY_VOID(take(std::move(last)));
    if (!no_budget) return std::move(trained).error();
  }
  RoundState next = state_;
  next.round = start.round;
  next.start = hash;
  if (no_budget) {
    next.status = UpdateStatus::sat_out;
    next.reason = "skips the round: " + trained.error().detail;
    ++next.rounds_sat_out;
  } else {
    next.status = UpdateStatus::contributed;
    next.reason.clear();
    next.training.values = std::move(trained).value();
    narrow(start.round, next.training.values);
    next.next_step = std::uint64_t{start.round} * site_.config().run.steps_per_round;
  }
  next.training.steps_done = site_.trainer().steps_done();
  next.training.clip = site_.engine().clip();
  next.training.optimizer = site_.trainer().optimizer_state();
  const Traffic moved = total(traffic());
  next.training.bytes_up = moved.up;
  next.training.bytes_down = moved.down;
  reach("round trained", start.round);
  HIPPOCRYPT_TRY_VOID(save_round_state(state_file(), next));
  Update update = take_update(next);
  adopt(std::move(next));
  reach("round kept", start.round);
  return update;
}

}  // namespace hippocrypt::federation
