#pragma once
// Tells a parent program, such as the console or the Python module, of notices and errors. Each is
// one line of JSON with "code", "level" and "text", and with "reason" if an error has one.

#include <string_view>

#include "hippocrypt/notice.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// This environment variable names the inherited descriptor. Without it, nothing is sent.
inline constexpr const char* notice_stream_variable = "HIPPOCRYPT_NOTICE_FD";

inline const char* level_of(const Notice& notice) { return notice.is_warning ? "warning" : "info"; }

/// Any thread may call these. A line that cannot be written is dropped.
void send_notice(const Notice& notice) noexcept;
void send_error(Errc code, std::string_view text, ErrorReason reason = ErrorReason::none) noexcept;

/// Returns the reason that to_string gives this name, or `none`.
ErrorReason error_reason_named(std::string_view name);

}  // namespace hippocrypt
