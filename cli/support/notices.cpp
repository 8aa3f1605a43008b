#include "cli/support/notices.hpp"

#include <algorithm>
#include <iostream>
#include <mutex>

#include "base/notice_stream.hpp"

namespace hippocrypt::cli {
namespace {

std::mutex notices_mutex;
std::vector<Notice> kept_notices;

}  // namespace

void record_notice(const Notice& notice) {
  if (notice.code == "progress") return;  // The events have its figures.
  send_notice(notice);
  // A service runs for weeks. The limit is for each code, so that none crowds out another.
  constexpr std::ptrdiff_t most_of_a_code = 200;
  const std::lock_guard lock{notices_mutex};
  if (std::ranges::count(kept_notices, notice.code, &Notice::code) == most_of_a_code) return;
  if (std::ranges::count(kept_notices, notice) == 0) kept_notices.push_back(notice);
}

std::vector<Notice> recorded_notices() {
  const std::lock_guard lock{notices_mutex};
  return kept_notices;
}

void print_notice(const Notice& notice) {
  record_notice(notice);
  std::cerr << notice.line() + '\n';
}

void print_notices(const std::vector<Notice>& notices) {
  for (const Notice& notice : notices) print_notice(notice);
}

}  // namespace hippocrypt::cli
