#pragma once
// Stored bytes that end with their own SHA-256. That reveals damage, but not a deliberate change.

#include <algorithm>
#include <optional>

#include "base/sha256.hpp"

namespace hippocrypt {

inline Bytes with_hash(Bytes content) {
  content.append_range(sha256(content));
  return content;
}

/// Returns the bytes before the hash, or nothing if that does not match them.
inline std::optional<ByteView> checked_content(ByteView bytes) {
  if (bytes.size() < sizeof(Hash256)) return std::nullopt;
  const ByteView content = bytes.first(bytes.size() - sizeof(Hash256));
  if (!std::ranges::equal(sha256(content), bytes.subspan(content.size()))) return std::nullopt;
  return content;
}

}  // namespace hippocrypt
