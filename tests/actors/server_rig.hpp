#pragma once
// What tests of a blind server's actors share: a service that can be watched and held up, and ways
// to wait for other threads.

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "federation/protocol/core/frame_service.hpp"
#include "federation/protocol/core/messages.hpp"

namespace hippocrypt::actors {

/// For transports that nobody stops.
inline const std::atomic<bool> never{false};

/// Whether the condition comes true in time.
inline bool eventually(const std::function<bool()>& condition) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds{20};
  while (!condition()) {
    if (std::chrono::steady_clock::now() > until) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  return true;
}

/// What an error_reply says; "a reply" of anything else.
inline std::string said(const SharedBytes& reply) {
  const auto frame = protocol::open_frame(*reply);
  if (!frame || frame->type != protocol::MessageType::error_reply) return "a reply";
  return to_string(protocol::decode<protocol::ErrorReply>(*frame)->to_error());
}

/// A log that other threads write.
class Lines {
 public:
  /// It must not be called after the lines are gone.
  OnNotice writer() {
    return [this](const Notice& notice) {
      const std::string line = notice.line();
      const std::scoped_lock lock{mutex_};
      lines_.push_back(line);
    };
  }
  std::vector<std::string> all() const {
    const std::scoped_lock lock{mutex_};
    return lines_;
  }
  /// Whether a line with this part comes in time.
  bool hear(const std::string& part) const {
    const auto has_it = [&](const auto& line) { return line.find(part) != std::string::npos; };
    return eventually([&] { return std::ranges::any_of(all(), has_it); });
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> lines_;
};

/// Keeps the requests of another service, and can hold them up. Without another it echoes.
class WatchedService final : public protocol::FrameService {
 public:
  explicit WatchedService(std::shared_ptr<const protocol::FrameService> real = nullptr)
      : real_{std::move(real)} {}
  void answer_all(std::span<const ByteView> requests,
                  const Deliver& deliver) const noexcept override {
    {
      std::unique_lock lock{mutex_};
      batches.push_back(requests.size());
      for (const ByteView request : requests) seen.emplace_back(request.begin(), request.end());
      changed_.notify_all();
      changed_.wait(lock, [this] { return !is_held_; });
    }
    if (real_) return real_->answer_all(requests, deliver);
    for (std::size_t i = 0; i < requests.size(); ++i) {
      deliver(i, SharedBytes{Bytes(requests[i].begin(), requests[i].end())});
    }
  }
  /// How many it has seen by then.
  std::size_t hold(bool now) {
    const std::scoped_lock lock{mutex_};
    is_held_ = now;
    changed_.notify_all();
    return seen.size();
  }
  void wait_for(std::size_t count) const {
    std::unique_lock lock{mutex_};
    ASSERT_TRUE(
        changed_.wait_for(lock, std::chrono::seconds{20}, [&] { return seen.size() >= count; }));
  }
  /// The first byte of every request, in the order of service.
  std::vector<int> order() const {
    const std::scoped_lock lock{mutex_};
    std::vector<int> firsts;
    firsts.reserve(seen.size());
    for (const Bytes& request : seen) firsts.push_back(request.front());
    return firsts;
  }

  // Read them when nothing more comes.
  mutable std::vector<Bytes> seen;
  mutable std::vector<std::size_t> batches;  ///< their sizes

 private:
  const std::shared_ptr<const protocol::FrameService> real_;
  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  bool is_held_ = false;
};

}  // namespace hippocrypt::actors
