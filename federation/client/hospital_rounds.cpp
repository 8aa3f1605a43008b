// How a Hospital answers the start of a round.

#include <algorithm>
#include <optional>

#include "base/allocation.hpp"
#include "federation/client/hospital.hpp"
#include "federation/client/state/stored_shares.hpp"
#include "federation/common/shared_noise.hpp"

namespace hippocrypt::federation {

Result<Update> Hospital::train_checked(const RoundStart& start, const std::atomic<bool>& stop,
                                       const StepCallback& on_step) {
  const FederationConfig& config = site_->config();
  HIPPOCRYPT_TRY_VOID(check_incoming_round(start.round, config.training_rounds()));
  HIPPOCRYPT_TRY_VOID(check_global(start.values));
  std::optional<WorkTurn> turn{slots_.get()};
  HIPPOCRYPT_TRY_VOID(adopt_start(start));
  const auto began = std::chrono::steady_clock::now();
  if (!slots_ || !config.encryption.uses_server()) keep_memory_between_steps();
  use_step_capacity();
  const auto after_step = [&](const StepReport& report) {
    on_step(report);
    report_step(start.round, report.step, report.tokens);
  };
  report_step(start.round, 0, 0);
  auto answer = rounds_->train(start, stop, after_step, [this] { return traffic(); });
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  turn.reset();
  wait_out(took * (site_->hospital().site.slowness(start.round) - 1), stop);
  return answer;
}

Status Hospital::attach_share(const RoundStart& start, Update& update) {
  HIPPOCRYPT_TRY(update.share, share_for_round(*site_, folder_, start));
  // It stays just inside the range, whatever the rounding.
  const float range = static_cast<float>(site_->config().secagg.range) * 0.9999F;
  update.values = {update.status == UpdateStatus::contributed ? range : 0};
  if (carries_whitening(site_->config(), start.round)) {
    const auto matrix = site_->model().whitening().matrix.values();
    const auto [lowest, highest] = std::ranges::minmax(matrix);
    for (const float value : matrix)
      update.values.push_back(value / std::max(-lowest, highest) * range);
  }
  if (update.status == UpdateStatus::sat_out)
    update.reason = "sends only its share of the noise, and " + update.reason;
  return {};
}

Result<Update> Hospital::train_and_evaluate(const RoundStart& start, const std::atomic<bool>& stop,
                                            const StepCallback& on_step) {
  Update update;
  if (evaluator_ && start.round == site_->config().training_rounds() + 1) {
    HIPPOCRYPT_TRY_VOID(check_global(start.values));
  } else {
    HIPPOCRYPT_TRY(update, train_checked(start, stop, on_step));
  }
  if (site_->config().shares_noise()) HIPPOCRYPT_TRY_VOID(attach_share(start, update));
  if (!evaluator_ || (update.status != UpdateStatus::contributed && !update.share)) return update;
  const WorkTurn turn{slots_.get()};
  const auto counts = evaluator_->answer(start, stop);
  if (!counts && counts.error().code == Errc::budget_exhausted) {
    report_.rounds_sat_out = 1;  // Only a run of one evaluation gets here.
    return Update{{}, start.round, 0, UpdateStatus::sat_out, counts.error().detail, {}};
  }
  if (!counts) return counts.error();
  update.values.insert(update.values.end(), counts->begin(), counts->end());
  return update;
}

Update Hospital::train(const RoundStart& start, const std::atomic<bool>& stop,
                       const StepCallback& on_step) {
  auto answer = train_and_evaluate(start, stop, on_step);
  Update update;
  if (answer) {
    update = std::move(answer).value();
    report_.failure.clear();
  } else {
    update.status = UpdateStatus::failed;
    update.reason = to_string(answer.error());
    // A hospital whose last round failed did not end well, though the run goes on; one that was
    // told to stop is not to blame.
    if (answer.error().code != Errc::cancelled) report_.failure = update.reason;
  }
  update.round = start.round;
  return update;
}

void Hospital::settle(std::uint32_t round, bool counted) {
  if (counted) site_->trainer().count_round(round);
  destroy_shares(folder_, round);
}

}  // namespace hippocrypt::federation
