#pragma once
// privacy.constant_time: work whose duration depends on patients is followed by a wait, so that it
// ends when the same work on a full batch would have. Everything else in a round takes a time that
// does not depend on them.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

#include "hippocrypt/result.hpp"

namespace hippocrypt::federation {

using Seconds = std::chrono::duration<double>;

class ConstantTime {
 public:
  /// `full_batch` is what dummy work has taken; a margin is added to it. Only `interrupt`, which is
  /// the user's and outlives the object, ends a wait early. If the aggregator could, it would learn
  /// when the work had ended.
  ConstantTime(Seconds full_batch, const std::atomic<bool>& interrupt);

  /// The time that every step gets for its batch.
  Seconds step_time() const { return step_time_; }

  /// Waits for what work that took `used` has left of the time of `steps` steps. Work that took
  /// longer is filled up to a multiple of that time, and counted. Errors: cancelled.
  Status wait_after(Seconds used, double steps = 1);

  /// Returns a warning if work has taken too long since the last call, or else nothing.
  std::string take_warning();

 private:
  Seconds step_time_;
  const std::atomic<bool>* interrupt_;
  std::uint64_t overruns_ = 0;
};

}  // namespace hippocrypt::federation
