#pragma once
// Counts the service's requests for Prometheus. Any thread may use it.

#include <array>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>

namespace hippocrypt::app {

struct ServedWork {
  std::uint64_t notes = 0, batches = 0, waiting_notes = 0;
};

class ServiceMetrics {
 public:
  /// `route` is one of the service's own, and never a path that a client has sent.
  void count(const std::string& route, int status);
  /// Adds the time of a request that the model has answered.
  void observe(double seconds);
  std::string page(const ServedWork& work, std::size_t open_requests) const;

 private:
  static constexpr std::array bounds{0.005, 0.01, 0.025, 0.05, 0.1, 0.25,
                                     0.5,   1.0,  2.5,   10.0, 60.0};

  mutable std::mutex mutex_;
  std::map<std::pair<std::string, int>, std::uint64_t> requests_;
  std::array<std::uint64_t, bounds.size()> within_{};
  std::uint64_t observed_ = 0;
  double seconds_ = 0;
};

}  // namespace hippocrypt::app
