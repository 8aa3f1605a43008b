#include "app/audit/round_time.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/parallel.hpp"
#include "federation/client/hospital.hpp"

namespace hippocrypt::app {
namespace {

using federation::Seconds;

constexpr std::uint32_t least_timed_rounds = 3, most_timed_rounds = 10;

/// Times the rounds of one hospital. A busy machine only adds time, so the least times count.
class RoundTimer {
 public:
  static Result<RoundTimer> create(const SiteAuditOptions& options, const LocalSteps& steps,
                                   bool of_head, double sampling_rate, std::string name) {
    if (of_head) name += "-head";
    federation::FederationConfig config = steps.config;
    config.privacy.sampling_rate = sampling_rate;
    config.run.rounds = std::max(config.run.rounds * config.run.steps_per_round, most_timed_rounds);
    config.run.steps_per_round = 1;
    config.head.rounds = of_head ? config.run.rounds : 0;
    config.hospitals[options.hospital].site = {};
    federation::HospitalOptions own;
    own.config = std::make_shared<const federation::FederationConfig>(std::move(config));
    own.index = options.hospital;
    own.ledger = options.scratch / (name + ".sqlite");
    own.folder = options.scratch / name;
    own.run = "audit";
    own.model = steps.model;
    own.interrupt = options.stop;
    own.threads = machine_threads();
    RoundTimer timer;
    HIPPOCRYPT_TRY(timer.hospital_, federation::Hospital::create(std::move(own), nullptr));
    HIPPOCRYPT_TRY_VOID(
        timer.hospital_->measure_start({.is_stopped = [&] { return !stopped(options); }}));
    return timer;
  }

  Status time_round(const SiteAuditOptions& options, std::uint32_t round) {
    const std::atomic<bool> never{false};
    const auto began = std::chrono::steady_clock::now();
    const federation::Update update = hospital_->train(
        {round, 1, hospital_->site().start_values()}, never,
        [this](const federation::StepReport& report) { work_ = std::min(work_, report.work); });
    round_ = std::min<Seconds>(round_, std::chrono::steady_clock::now() - began);
    HIPPOCRYPT_TRY_VOID(stopped(options));
    if (update.status == federation::UpdateStatus::contributed) return {};
    return Error{Errc::unavailable, "a round of the audit failed: " + update.reason};
  }

  double work() const { return work_.count(); }
  double step_time() const { return hospital_->step_time().count(); }
  double after_step_time() const { return round_.count() - step_time(); }

 private:
  std::unique_ptr<federation::Hospital> hospital_;
  Seconds work_ = Seconds::max(), round_ = Seconds::max();
};

/// The difference may be a quarter of what the work alone would show, or the scheduler's 5 ms.
bool end_alike(const RoundTimer& usual, const RoundTimer& empty) {
  const double tolerance = std::max((usual.work() - empty.work()) / 4, 0.005);
  return std::min(usual.after_step_time(), empty.after_step_time()) >= 0 &&
         std::abs(usual.after_step_time() - empty.after_step_time()) <= tolerance;
}

}  // namespace

Result<privacy::audit::CheckResult> check_round_time(const SiteAuditOptions& options,
                                                     const LocalSteps& steps, bool of_head) {
  constexpr double nobody = 1e-9;
  HIPPOCRYPT_TRY(auto usual, RoundTimer::create(options, steps, of_head,
                                                steps.config.privacy.sampling_rate, "usual"));
  HIPPOCRYPT_TRY(auto empty, RoundTimer::create(options, steps, of_head, nobody, "empty"));
  for (std::uint32_t round = 1; round <= most_timed_rounds; ++round) {
    HIPPOCRYPT_TRY_VOID(usual.time_round(options, round));
    HIPPOCRYPT_TRY_VOID(empty.time_round(options, round));
    if (round >= least_timed_rounds && end_alike(usual, empty)) break;
  }
  return privacy::audit::CheckResult{
      of_head ? "head round time" : "round time", end_alike(usual, empty) ? 1.0 : 0.0,
      fmt::format("a usual batch takes {:.3f} s of the constant {:.3f} s; its round ends {:.3f} s "
                  "after that time, and that of an empty batch {:.3f} s",
                  usual.work(), usual.step_time(), usual.after_step_time(),
                  empty.after_step_time())};
}

}  // namespace hippocrypt::app
