#pragma once
// A database and its journal in a folder of our own, for readers who may not write beside the
// original.

#include <filesystem>
#include <memory>

#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Removes the copy when it dies.
class DatabaseCopy {
 public:
  /// Errors: not_found, io (it cannot be read, or the temporary folder is full), unavailable (it
  /// keeps changing).
  static Result<std::shared_ptr<const DatabaseCopy>> make(const std::filesystem::path& original);
  ~DatabaseCopy();
  DatabaseCopy(const DatabaseCopy&) = delete;
  DatabaseCopy& operator=(const DatabaseCopy&) = delete;

  const std::filesystem::path& file() const { return file_; }

 private:
  explicit DatabaseCopy(std::filesystem::path folder, const std::filesystem::path& name)
      : folder_{std::move(folder)}, file_{folder_ / name} {}
  std::filesystem::path folder_, file_;
};

}  // namespace hippocrypt
