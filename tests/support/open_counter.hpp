#pragma once

#include <sys/inotify.h>
#include <unistd.h>

#include <filesystem>

namespace hippocrypt::test_support {

/// Counts how often any process opens a file.
class OpenCounter {
 public:
  explicit OpenCounter(const std::filesystem::path& file) : queue_{::inotify_init1(IN_NONBLOCK)} {
    // The kernel merges equal events that follow each other, so reads and closes separate the
    // opens.
    ::inotify_add_watch(queue_, file.c_str(), IN_OPEN | IN_ACCESS | IN_CLOSE);
  }
  ~OpenCounter() { ::close(queue_); }
  OpenCounter(const OpenCounter&) = delete;
  OpenCounter& operator=(const OpenCounter&) = delete;

  /// Returns the opens since the last call.
  int take() const {
    int opens = 0;
    for (inotify_event event{}; ::read(queue_, &event, sizeof event) > 0;)
      opens += (event.mask & IN_OPEN) != 0 ? 1 : 0;
    return opens;
  }

 private:
  int queue_;
};

}  // namespace hippocrypt::test_support
