#include "federation/client/training/constant_time.hpp"

#include <fmt/format.h>

#include <cmath>
#include <utility>

#include "federation/client/training/work_slots.hpp"

namespace hippocrypt::federation {
namespace {

/// They leave room for a machine that is busier than it was, and for the scheduler.
constexpr double time_margin = 1.5;
constexpr Seconds scheduler_margin{0.02};

}  // namespace

ConstantTime::ConstantTime(Seconds full_batch, const std::atomic<bool>& interrupt)
    : step_time_{time_margin * full_batch + scheduler_margin}, interrupt_{&interrupt} {}

Status ConstantTime::wait_after(Seconds used, double steps) {
  const Seconds allowed = steps * step_time_;
  if (used > allowed) ++overruns_;
  wait_out((std::floor(used / allowed) + 1) * allowed - used, *interrupt_);
  if (*interrupt_) return Error{Errc::cancelled, "stopped by the user"};
  return {};
}

std::string ConstantTime::take_warning() {
  const std::uint64_t overruns = std::exchange(overruns_, 0);
  if (overruns == 0) return {};
  return fmt::format(
      "{} of this hospital's steps and evaluations took longer than privacy.constant_time "
      "allows ({:.3g} s a step), which other parties can see; stop other work on this machine, or "
      "restart the hospital to measure again",
      overruns, step_time_.count());
}

}  // namespace hippocrypt::federation
