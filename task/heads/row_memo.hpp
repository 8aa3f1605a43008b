#pragma once
// Keeps the rows of micro-batches, so that another head is scored without running the encoder.

#include <map>
#include <mutex>

#include "base/matrix.hpp"
#include "base/sha256.hpp"

namespace hippocrypt::task {

/// Thread-safe. Rows are kept bit for bit, so no result depends on whether they found room.
class RowMemo {
 public:
  /// Returns whether the memo may be used with this encoder, which is so for the first to be named.
  bool serves(const Hash256& encoder) {
    const std::lock_guard lock{mutex_};
    if (encoder_ == Hash256{}) encoder_ = encoder;
    return encoder_ == encoder;
  }

  /// Returns null, or rows that live as long as the memo.
  const Matrix* find(const Hash256& key) {
    const std::lock_guard lock{mutex_};
    const auto found = rows_.find(key);
    return found == rows_.end() ? nullptr : &found->second;
  }

  void keep(const Hash256& key, const Matrix& rows) {
    const std::lock_guard lock{mutex_};
    const std::size_t bytes = rows.values().size_bytes();
    if (bytes <= free_bytes_ && rows_.emplace(key, rows).second) free_bytes_ -= bytes;
  }

 private:
  std::mutex mutex_;
  Hash256 encoder_{};
  std::map<Hash256, Matrix> rows_;
  std::size_t free_bytes_ = std::size_t{256} << 20;
};

}  // namespace hippocrypt::task
