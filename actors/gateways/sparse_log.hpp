#pragma once
// Lines for people that would come too often: when one of them is due.

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>

namespace hippocrypt::actors {

/// Lines of a kind that strangers can cause: they must not fill a disk.
class SparseLog {
 public:
  /// Between two lines.
  explicit SparseLog(std::chrono::steady_clock::duration pause) : pause_{pause} {}

  /// How many lines were left out before this one; nothing if this one is to be left out, too.
  std::optional<std::size_t> next() {
    const auto now = std::chrono::steady_clock::now();
    if (now < quiet_until_) {
      ++left_out_;
      return std::nullopt;
    }
    quiet_until_ = now + pause_;
    return std::exchange(left_out_, 0);
  }

 private:
  std::chrono::steady_clock::duration pause_;
  std::chrono::steady_clock::time_point quiet_until_{};
  std::size_t left_out_ = 0;
};

/// When to say again that something still lasts: soon, then less and less often.
template <class Clock>
class Reminder {
 public:
  using Time = typename Clock::time_point;

  void begin(Time now) {
    pause_ = first_pause;
    next_ = now + pause_;
  }
  bool is_due(Time now) {
    if (now < next_) return false;
    pause_ = std::min(4 * pause_, longest_pause);
    next_ = now + pause_;
    return true;
  }

 private:
  static constexpr std::chrono::seconds first_pause{5}, longest_pause{600};
  std::chrono::seconds pause_{first_pause};
  Time next_{};
};

}  // namespace hippocrypt::actors
