#include "cli/console/password_check.hpp"

#include <thread>

namespace hippocrypt::cli {

PasswordCheck::Verdict PasswordCheck::compare(const std::function<bool()>& is_right,
                                              const net::HttpExchange& exchange) {
  constexpr std::chrono::milliseconds after_a_wrong_one{1000}, longest_wait{3000}, interval{20};
  const auto now = [] { return std::chrono::steady_clock::now(); };
  for (const auto last = now() + longest_wait; now() < last && exchange.is_open();
       std::this_thread::sleep_for(interval)) {
    std::unique_lock lock{mutex_};
    if (now() < next_comparison_) continue;
    if (is_right()) return Verdict::right;
    const auto until = next_comparison_ = now() + after_a_wrong_one;
    lock.unlock();
    while (now() < until && exchange.is_open()) std::this_thread::sleep_for(interval);
    return Verdict::wrong;
  }
  return Verdict::not_compared;
}

}  // namespace hippocrypt::cli
