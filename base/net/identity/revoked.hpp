#pragma once
// The error for a revoked certificate. Unlike other refusals, waiting never cures it.

#include "hippocrypt/result.hpp"

namespace hippocrypt::net {

inline Error revoked_error() {
  return {Errc::stale, "the authority has revoked the certificate",
          ErrorReason::revoked_certificate};
}

inline bool is_revocation(const Error& error) {
  return error.reason == ErrorReason::revoked_certificate;
}

}  // namespace hippocrypt::net
