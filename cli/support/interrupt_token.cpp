#include "cli/support/interrupt_token.hpp"

#include <chrono>

#include "app/common/interrupt.hpp"

namespace hippocrypt::cli {

InterruptToken::InterruptToken()
    : watcher_{[this, &flag = app::install_interrupt_handler()](const std::stop_token& ends) {
        while (!flag && !ends.stop_requested()) {
          std::this_thread::sleep_for(std::chrono::milliseconds{10});
        }
        if (flag) source_.request_stop();
      }} {}

}  // namespace hippocrypt::cli
