#pragma once
// Limits the requests that are under way and the bytes of their notes. Any thread may use it.

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <mutex>

namespace hippocrypt::app {

class RequestGate {
 public:
  /// Holds one request's share of the limits until it is destroyed.
  class Ticket {
   public:
    explicit Ticket(RequestGate& gate) : gate_{gate} {}
    Ticket(const Ticket&) = delete;
    Ticket& operator=(const Ticket&) = delete;
    ~Ticket() {
      const std::lock_guard lock{gate_.mutex_};
      gate_.free_bytes_ += bytes_;
      if (has_entered_ && --gate_.requests_ == 0) gate_.is_empty_.notify_all();
    }

    /// Returns false if the gate is full or closed. Call it once.
    bool enter() {
      const std::lock_guard lock{gate_.mutex_};
      has_entered_ = !gate_.is_closed_ && gate_.requests_ < gate_.most_requests_;
      if (has_entered_) ++gate_.requests_;
      return has_entered_;
    }
    bool reserve(std::size_t bytes) {
      const std::lock_guard lock{gate_.mutex_};
      if (bytes > gate_.free_bytes_) return false;
      gate_.free_bytes_ -= bytes;
      bytes_ += bytes;
      return true;
    }

   private:
    RequestGate& gate_;
    bool has_entered_ = false;
    std::size_t bytes_ = 0;
  };

  RequestGate(std::size_t most_requests, std::size_t most_bytes)
      : most_requests_{most_requests}, free_bytes_{most_bytes} {}

  std::size_t requests() const { return requests_; }
  bool is_closed() const { return is_closed_; }
  void close_and_wait() {
    std::unique_lock lock{mutex_};
    is_closed_ = true;
    is_empty_.wait(lock, [this] { return requests_ == 0; });
  }

 private:
  std::mutex mutex_;  // guards all changes
  std::condition_variable is_empty_;
  std::size_t most_requests_, free_bytes_;
  std::atomic<std::size_t> requests_{0};
  std::atomic<bool> is_closed_{false};
};

}  // namespace hippocrypt::app
