#pragma once
// How many tiles a hospital has encrypted under each set of masks. An honest server replaces its
// masks in time (server/mask_book.hpp); this count holds the limit against any other.

#include <filesystem>
#include <map>
#include <mutex>

#include "crypto/core/masks.hpp"

namespace hippocrypt::protocol {

/// Thread-safe. With a folder, restarts and processes that share it count together: tiles are
/// reserved in a file before they are encrypted, so a crash can waste some but forgets none.
class TileCounts {
 public:
  /// Reserved at a time.
  static constexpr std::uint64_t chunk = 256;

  /// With an empty `folder` the counts end with the object.
  TileCounts(std::filesystem::path folder, std::uint64_t limit)
      : folder_{std::move(folder)}, limit_{limit} {}
  /// Gives back what was reserved and not used.
  ~TileCounts();
  TileCounts(const TileCounts&) = delete;
  TileCounts& operator=(const TileCounts&) = delete;

  /// Counts one tile; false if the masks may serve no more. Errors: io, malformed.
  Result<bool> take(const crypto::MaskNonce& nonce);

 private:
  Result<std::uint64_t> trade(const crypto::MaskNonce& nonce, std::uint64_t returned,
                              std::uint64_t wanted) const;

  const std::filesystem::path folder_;
  const std::uint64_t limit_;
  std::mutex mutex_;
  std::map<crypto::MaskNonce, std::uint64_t> left_;  ///< of what this object has reserved
};

}  // namespace hippocrypt::protocol
