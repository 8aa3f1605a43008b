#pragma once
// Lets threads use one model after each other, in the order in which they ask.

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>

namespace hippocrypt::app {

class ModelTurns {
 public:
  /// Holds a place in the queue, and then the model, until it is destroyed.
  class Turn {
   public:
    explicit Turn(ModelTurns& turns) : turns_{turns} {
      const std::lock_guard lock{turns_.mutex_};
      turns_.waiting_.push_back(this);
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;
    ~Turn() {
      const std::lock_guard lock{turns_.mutex_};
      std::erase(turns_.waiting_, this);
      turns_.has_moved_.notify_all();
    }

    /// Returns true once the model is free, or false as soon as `gives_up` says so.
    bool wait(const std::function<bool()>& gives_up = {}) {
      std::unique_lock lock{turns_.mutex_};
      while (!gives_up || !gives_up()) {
        if (turns_.waiting_.front() == this) return true;
        turns_.has_moved_.wait_for(lock, std::chrono::milliseconds{200});
      }
      return false;
    }

   private:
    ModelTurns& turns_;
  };

  /// Lets all that are waiting go first. Only the thread whose turn it is may call it.
  void yield() {
    std::unique_lock lock{mutex_};
    const Turn* const own = waiting_.front();
    waiting_.push_back(own);
    waiting_.pop_front();
    has_moved_.notify_all();
    has_moved_.wait(lock, [&] { return waiting_.front() == own; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable has_moved_;
  std::deque<const Turn*> waiting_;
};

}  // namespace hippocrypt::app
