#pragma once
// A lock between processes: an advisory flock(2) on a file of its own.

#include <filesystem>
#include <memory>

#include "base/descriptor.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Held as long as it lives; the system drops it when the process dies. The file stays.
class FileLock {
 public:
  /// Waits for the lock. Creates the file and its folder. Errors: io.
  static Result<FileLock> take(const std::filesystem::path& path);
  /// Waits only for another process's is_held(). Errors also: unavailable (another holds it).
  static Result<FileLock> try_take(const std::filesystem::path& path);
  /// Waits as take() does, but any number of processes may share the lock.
  static Result<FileLock> share(const std::filesystem::path& path);
  /// Takes a lock that others may share, and never waits. Errors: those of try_take().
  static Result<FileLock> take_unshared(const std::filesystem::path& path);
  /// Whether anybody holds it at this moment. Creates nothing; what cannot be read is not held.
  static bool is_held(const std::filesystem::path& path);

 private:
  static Result<FileLock> with_flags(const std::filesystem::path& path, int how);
  explicit FileLock(std::unique_ptr<Descriptor> file) : file_{std::move(file)} {}
  std::unique_ptr<Descriptor> file_;
};

}  // namespace hippocrypt
