#include "federation/client/training/work_slots.hpp"

#include <algorithm>
#include <thread>

namespace hippocrypt::federation {

WorkSlots::Slot WorkSlots::acquire(WorkSlots* slots) {
  if (slots == nullptr) return {};
  std::unique_lock lock{slots->mutex_};
  if (slots->held_ < slots->count_) {
    ++slots->held_;
    return Slot{slots};
  }
  Waiting self;
  slots->waiting_.push_back(&self);
  self.called.wait(lock, [&self] { return self.is_called; });
  return Slot{slots};
}

void WorkSlots::put_back() {
  const std::lock_guard lock{mutex_};
  if (waiting_.empty()) {
    --held_;
    return;
  }
  Waiting& next = *waiting_.front();
  waiting_.pop_front();
  next.is_called = true;
  next.called.notify_one();  // under the lock: it is gone once it has that
}

void wait_out(std::chrono::duration<double> time, const std::atomic<bool>& stop) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + std::chrono::duration_cast<Clock::duration>(time);
  while (!stop && Clock::now() < end) {
    std::this_thread::sleep_for(
        std::min<Clock::duration>(std::chrono::milliseconds{50}, end - Clock::now()));
  }
}

}  // namespace hippocrypt::federation
