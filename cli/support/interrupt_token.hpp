#pragma once
// Ctrl-C as the stop token that the library takes.

#include <stop_token>
#include <thread>

namespace hippocrypt::cli {

/// Installs the interrupt handler. A signal handler may not run a token's callbacks, so a thread
/// watches its flag as long as this lives.
class InterruptToken {
 public:
  InterruptToken();
  std::stop_token token() const { return source_.get_token(); }

 private:
  std::stop_source source_;
  std::jthread watcher_;
};

}  // namespace hippocrypt::cli
