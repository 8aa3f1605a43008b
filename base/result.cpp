#include "hippocrypt/result.hpp"

namespace hippocrypt {

const char* to_string(Errc code) {
  switch (code) {
    case Errc::not_found:
      return "not_found";
    case Errc::io:
      return "io";
    case Errc::malformed:
      return "malformed";
    case Errc::unsupported:
      return "unsupported";
    case Errc::out_of_range:
      return "out_of_range";
    case Errc::mismatch:
      return "mismatch";
    case Errc::limit_exceeded:
      return "limit_exceeded";
    case Errc::not_finite:
      return "not_finite";
    case Errc::budget_exhausted:
      return "budget_exhausted";
    case Errc::tampered:
      return "tampered";
    case Errc::stale:
      return "stale";
    case Errc::unavailable:
      return "unavailable";
    case Errc::deadline:
      return "deadline";
    case Errc::cancelled:
      return "cancelled";
    case Errc::invalid_config:
      return "invalid_config";
  }
  return "unknown";
}

const char* to_string(ErrorReason reason) {
  switch (reason) {
    case ErrorReason::none:
      break;
    case ErrorReason::changed_setting:
      return "changed_setting";
    case ErrorReason::other_settings:
      return "other_settings";
    case ErrorReason::no_account:
      return "no_account";
    case ErrorReason::notes_overlap:
      return "notes_overlap";
    case ErrorReason::unconfirmed_values:
      return "unconfirmed_values";
    case ErrorReason::revoked_certificate:
      return "revoked_certificate";
    case ErrorReason::unclosed_quote:
      return "unclosed_quote";
  }
  return "";
}

std::string to_string(const Error& error) {
  return std::string{to_string(error.code)} + ": " + error.detail;
}

namespace detail {

HeldError::HeldError(const Error& from) : error{from} {}
HeldError::HeldError(Error&& from) noexcept : error{std::move(from)} {}
HeldError::~HeldError() = default;

void HeldError::fail_as_value() const noexcept {
  check_failed(__FILE__, __LINE__, "has_value()", to_string(error));
}

}  // namespace detail

}  // namespace hippocrypt
