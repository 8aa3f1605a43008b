#include "base/phase_timer.hpp"
#include <chrono>

namespace hippocrypt {

void PhaseTimer::add(std::string_view phase, double seconds) {
  const std::scoped_lock lock{mutex_};
  const auto found = seconds_.find(phase);
  if (found == seconds_.end()) {
    seconds_.emplace(phase, seconds);
  } else {
    found->second += seconds;
  }
}

std::map<std::string, double, std::less<>> PhaseTimer::seconds() const {
  const std::scoped_lock lock{mutex_};
  return seconds_;
}

double seconds_since(std::chrono::steady_clock::time_point start) {
  return std::chrono::duration<double>{std::chrono::steady_clock::now() - start}.count();
}

double steady_seconds() {
  return std::chrono::duration<double>{std::chrono::steady_clock::now().time_since_epoch()}.count();
}

}  // namespace hippocrypt
