#pragma once
// Limits the requests that are under way, the bytes of their notes, and their schemas. Any thread
// may use it.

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
      if (has_schema_slot_) ++gate_.free_schema_slots_;
      if (has_entered_) --gate_.requests_;
      gate_.has_left_.notify_all();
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
    /// Even a short schema may compile to a large automaton, so only a few are followed at once.
    void wait_for_schema_slot() {
      std::unique_lock lock{gate_.mutex_};
      gate_.has_left_.wait(lock, [this] { return gate_.free_schema_slots_ > 0; });
      --gate_.free_schema_slots_;
      has_schema_slot_ = true;
    }

   private:
    RequestGate& gate_;
    bool has_entered_ = false, has_schema_slot_ = false;
    std::size_t bytes_ = 0;
  };

  RequestGate(std::size_t most_requests, std::size_t most_bytes)
      : most_requests_{most_requests}, free_bytes_{most_bytes} {}

  std::size_t requests() const { return requests_; }
  bool is_closed() const { return is_closed_; }
  void close_and_wait() {
    std::unique_lock lock{mutex_};
    is_closed_ = true;
    has_left_.wait(lock, [this] { return requests_ == 0; });
  }

 private:
  std::mutex mutex_;  // guards all changes
  std::condition_variable has_left_;
  std::size_t most_requests_, free_bytes_, free_schema_slots_ = 8;
  std::atomic<std::size_t> requests_{0};
  std::atomic<bool> is_closed_{false};
};

}  // namespace hippocrypt::app
