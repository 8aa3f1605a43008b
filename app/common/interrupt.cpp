#include "app/common/interrupt.hpp"

#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "hippocrypt/check.hpp"

namespace hippocrypt::app {
namespace {

std::atomic<bool> stop_requested{false};
std::atomic<bool> reload_requested{false};
static_assert(std::atomic<bool>::is_always_lock_free, "a signal handler may not wait for a lock");

extern "C" void on_interrupt(int) {
  const int saved_errno = errno;
  stop_requested.store(true);
  // Only calls that POSIX allows in a handler.
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
  constexpr char message[] = "\nstopping after the current step; press Ctrl-C again to kill\n";
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, message, sizeof message - 1);
  errno = saved_errno;
}

extern "C" void on_hangup(int) { reload_requested.store(true); }

void handle_signal(int signal, void (*handler)(int)) {
  struct sigaction action {};
  action.sa_handler = handler;
  sigemptyset(&action.sa_mask);
  action.sa_flags = SA_RESTART;  // reads and writes under way finish
  HIPPOCRYPT_CHECK(::sigaction(signal, &action, nullptr) == 0);
}

}  // namespace

const std::atomic<bool>& install_interrupt_handler() {
  handle_signal(SIGINT, on_interrupt);
  handle_signal(SIGTERM, on_interrupt);
  return stop_requested;
}

std::atomic<bool>& install_reload_handler() {
  handle_signal(SIGHUP, on_hangup);
  return reload_requested;
}

const std::atomic<bool>& interrupt_flag() { return stop_requested; }

}  // namespace hippocrypt::app
