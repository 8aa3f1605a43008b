#include "base/notice_stream.hpp"

#include <fcntl.h>

#include <charconv>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <nlohmann/json.hpp>

#include "base/descriptor.hpp"

namespace hippocrypt {
namespace {

/// Returns -1 unless the variable names an open descriptor. Child processes inherit neither.
int take_notice_descriptor() noexcept {
  const char* const number = std::getenv(notice_stream_variable);
  if (number == nullptr) return -1;
  int file = -1;
  std::from_chars(number, number + std::strlen(number), file);
  ::unsetenv(notice_stream_variable);
  return file > 2 && ::fcntl(file, F_SETFD, FD_CLOEXEC) == 0 ? file : -1;
}

// It is taken before main(), because a number that is not open could later be that of a ledger.
const int notice_descriptor = take_notice_descriptor();

void send_notice_line(std::string_view code, const char* level, std::string_view text,
                      ErrorReason reason = ErrorReason::none) noexcept {
  if (notice_descriptor < 0) return;
  try {
    nlohmann::json entry{{"code", code}, {"level", level}, {"text", text}};
    if (reason != ErrorReason::none) entry["reason"] = to_string(reason);
    const auto line = entry.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
    static std::mutex mutex;
    const std::lock_guard lock{mutex};
    (void)write_all(notice_descriptor, as_bytes(line));
  } catch (const std::exception&) {
    return;  // Memory has run out, and standard error has the same text.
  }
}

}  // namespace

void send_notice(const Notice& notice) noexcept {
  send_notice_line(notice.code, level_of(notice), notice.text);
}

void send_error(Errc code, std::string_view text, ErrorReason reason) noexcept {
  send_notice_line(to_string(code), "error", text, reason);
}

ErrorReason error_reason_named(std::string_view name) {
  for (int number = 1; *to_string(ErrorReason{number}) != '\0'; ++number) {
    if (name == to_string(ErrorReason{number})) return ErrorReason{number};
  }
  return ErrorReason::none;
}

}  // namespace hippocrypt
