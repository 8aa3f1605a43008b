#pragma once
// Internal to cli/console: the one limit on guessing the password.

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>

#include "base/net/http/exchange.hpp"

namespace hippocrypt::cli {

/// After a wrong password, no password is compared for one second, whichever connection it comes
/// on. That includes the right one, because its quick answer would otherwise tell it from the rest.
class PasswordCheck {
 public:
  enum class Verdict : std::uint8_t { right, wrong, not_compared };

  /// Waits a few seconds at most for its turn to call `is_right`. Any thread may call it.
  Verdict compare(const std::function<bool()>& is_right, const net::HttpExchange& exchange);

 private:
  std::mutex mutex_;  // guards the time
  std::chrono::steady_clock::time_point next_comparison_;
};

}  // namespace hippocrypt::cli
