#pragma once
// The error for a revoked certificate. Unlike other refusals, waiting never cures it.

#include "hippocrypt/result.hpp"

namespace hippocrypt::net {

inline Error revoked_error() { return {Errc::stale, "the authority has revoked the certificate"}; }

/// Recognises that error also behind the name of a file.
inline bool is_revocation(const Error& error) {
  return error.code == Errc::stale && error.detail.ends_with(revoked_error().detail);
}

}  // namespace hippocrypt::net
