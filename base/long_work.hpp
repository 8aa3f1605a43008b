#pragma once
// Work that takes minutes: it says how far it is, can be stopped, and is refused before it begins
// if the disk is too small.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "base/file_lock.hpp"
#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Whoever waits for the work. Both functions may be empty.
struct WorkObserver {
  OnNotice note = {};
  std::function<bool()> is_stopped = {};

  void tell(const Notice& notice) const {
    if (note) note(notice);
  }
  /// Errors: cancelled.
  Status check() const;
};

/// Sends a notice with the share that is done and the time left, first after a few seconds and then
/// ever more rarely.
class WorkMeter {
 public:
  /// `title` is such as "computing hints", and `total` has any unit that is proportional to time.
  WorkMeter(WorkObserver observer, std::string title, double total,
            std::function<double()> clock = steady_now);

  /// Errors: cancelled.
  Status advance(double amount);

 private:
  static double steady_now();

  WorkObserver observer_;
  std::string title_;
  double total_, done_ = 0;
  std::function<double()> clock_;
  double began_, due_;
};

/// Takes the lock, and says so if another process makes it wait. Errors: io, cancelled.
Result<FileLock> wait_for_lock(const std::filesystem::path& path, const WorkObserver& observer);

/// Checks that `bytes` more fit into `folder`, which need not exist. `what` is such as "the hints",
/// and `remedy` completes "free some space, or". Errors: limit_exceeded.
Status check_disk_for(std::string_view what, std::uint64_t bytes,
                      const std::filesystem::path& folder, std::string_view remedy);

/// Returns whether a cache of so many more bytes leaves enough of the disk for journals and
/// results.
bool has_spare_disk(std::uint64_t bytes, const std::filesystem::path& folder);

}  // namespace hippocrypt
