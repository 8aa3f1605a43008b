#pragma once
// Tells a person at a terminal from a script, for questions that scripts must not be asked.

#include <unistd.h>

namespace hippocrypt::cli {

/// Returns whether a question on standard error can be seen and answered. A job in the background
/// has a terminal too, but cannot read from it.
inline bool has_terminal_user() {
  if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDERR_FILENO) == 0) return false;
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  return foreground < 0 || foreground == ::getpgrp();
}

}  // namespace hippocrypt::cli
