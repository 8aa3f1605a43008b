#include "base/long_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "base/folder_entries.hpp"

namespace hippocrypt {
namespace {

constexpr double first_report_seconds = 3, least_report_seconds = 10, most_report_seconds = 300;

std::string time_left_text(double seconds) {
  if (seconds >= 5400) return fmt::format("{:.1f} h", seconds / 3600);
  if (seconds >= 90) return fmt::format("{:.0f} min", seconds / 60);
  return fmt::format("{:.0f} s", std::max(seconds, 1.0));
}

}  // namespace

Status WorkObserver::check() const {
  if (!is_stopped || !is_stopped()) return {};
  return Error{Errc::cancelled, "stopped by the user"};
}

double WorkMeter::steady_now() {
  return std::chrono::duration<double>{std::chrono::steady_clock::now().time_since_epoch()}.count();
}

WorkMeter::WorkMeter(WorkObserver observer, std::string title, double total,
                     std::function<double()> clock)
    : observer_{std::move(observer)},
      title_{std::move(title)},
      total_{total},
      clock_{std::move(clock)},
      began_{clock_()},
      due_{began_ + first_report_seconds} {}

Status WorkMeter::advance(double amount) {
  done_ += amount;
  if (const double now = clock_(); now >= due_ && done_ > 0 && done_ < total_) {
    const double spent = now - began_;
    due_ = now + std::clamp(spent / 5, least_report_seconds, most_report_seconds);
    observer_.tell(Notice::info(
        "progress", fmt::format("{}: {:.0f} %, about {} left", title_, 100 * done_ / total_,
                                time_left_text(spent * (total_ - done_) / done_))));
  }
  return observer_.check();
}

Result<FileLock> wait_for_lock(const std::filesystem::path& path, const WorkObserver& observer) {
  constexpr std::chrono::milliseconds pause{20};
  constexpr int silent_tries = 150;
  for (int tries = 1;; ++tries) {
    auto lock = FileLock::try_take(path);
    if (lock || lock.error().code != Errc::unavailable) return lock;
    if (tries == silent_tries) {
      observer.tell(Notice::info(
          "progress", "waiting for another process that writes to " + path.parent_path().string()));
    }
    HIPPOCRYPT_TRY_VOID(observer.check());
    std::this_thread::sleep_for(pause);
  }
}

Status check_disk_for(std::string_view what, std::uint64_t bytes,
                      const std::filesystem::path& folder, std::string_view remedy) {
  std::error_code unknown;
  const std::uintmax_t free = std::filesystem::space(nearest_existing(folder), unknown).available;
  if (unknown || bytes <= free) return {};
  return Error{
      Errc::limit_exceeded,
      fmt::format("{} need {:.3g} GB in {}, where {:.3g} GB are free; free some space, or {}", what,
                  static_cast<double>(bytes) / 1e9, folder.string(),
                  static_cast<double>(free) / 1e9, remedy)};
}

bool has_spare_disk(std::uint64_t bytes, const std::filesystem::path& folder) {
  constexpr std::uint64_t reserve = std::uint64_t{1} << 30;
  return check_disk_for("", bytes + reserve, folder, "").has_value();
}

}  // namespace hippocrypt
