#pragma once
// Keeps what a blind server has computed for one matrix in a file, from which it is mapped. A file
// has the bytes and then their checksum, so one that is damaged or incomplete counts as missing.

#include <filesystem>
#include <string>
#include <utility>

#include "base/shared_bytes.hpp"

namespace hippocrypt::protocol {

/// Threads and processes may share a folder.
class StoredPieces {
 public:
  /// With an empty path, nothing is stored.
  explicit StoredPieces(std::filesystem::path folder = {}) : folder_{std::move(folder)} {}

  const std::filesystem::path& folder() const { return folder_; }
  /// Returns whether there is a file, which may still be damaged.
  bool has(const std::string& name) const;
  /// Returns null if the piece is missing or damaged.
  SharedBytes find(const std::string& name) const;
  /// Returns the same bytes, mapped from their file if there is a folder. Errors: io.
  Result<SharedBytes> keep(const std::string& name, SharedBytes bytes) const;
  /// Removes what killed processes left.
  void remove_unfinished() const;

 private:
  std::filesystem::path folder_;
};

}  // namespace hippocrypt::protocol
