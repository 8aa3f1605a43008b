#pragma once

#include <sys/stat.h>

#include <optional>

namespace hippocrypt {

/// While it lives, only their owner can read the files and folders that the process creates. It
/// sets the umask, so it is for commands that write on one thread.
class OwnerOnly {
 public:
  explicit OwnerOnly(bool applies) {
    if (applies) before_ = ::umask(S_IRWXG | S_IRWXO);
  }
  ~OwnerOnly() {
    if (before_) ::umask(*before_);
  }
  OwnerOnly(const OwnerOnly&) = delete;
  OwnerOnly& operator=(const OwnerOnly&) = delete;

 private:
  std::optional<mode_t> before_;
};

}  // namespace hippocrypt
