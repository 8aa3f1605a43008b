#include "base/secret_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "base/descriptor.hpp"
#include "base/file_system.hpp"

namespace hippocrypt {
namespace {

Error io_error(const std::filesystem::path& path, const char* what) {
  return {Errc::io, path.string() + ": cannot " + what + ": " + std::strerror(errno)};
}

}  // namespace

Result<bool> create_secret_file(const std::filesystem::path& path, ByteView secret) {
  // Written under another name first.
  std::string temporary = path.string() + ".new-XXXXXX";
  const Descriptor file{::mkostemp(temporary.data(), O_CLOEXEC)};  // mode 0600
  if (file.get() < 0) return io_error(path, "create");
  Status written;
  bool is_new = false;
  if (!write_all(file.get(), secret) || ::fsync(file.get()) != 0) {
    written = io_error(path, "write");
    ::unlink(temporary.c_str());
  } else if (put_in_place(temporary, path)) {
    is_new = true;
  } else if (errno != EEXIST) {
    written = io_error(path, "create");
  }
  HIPPOCRYPT_TRY_VOID(std::move(written));
  const auto folder = path.has_parent_path() ? path.parent_path() : std::filesystem::path{"."};
  if (!sync_folder(folder)) return io_error(folder, "sync");
  return is_new;
}

Status destroy_secret_file(const std::filesystem::path& path) {
  const Descriptor file{::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW)};
  if (file.get() < 0 && errno == ENOENT) return {};
  struct ::stat information {};
  if (file.get() < 0 || ::fstat(file.get(), &information) != 0) return io_error(path, "open");
  const Bytes zeros(static_cast<std::size_t>(information.st_size));
  if (!write_all(file.get(), zeros) || ::fsync(file.get()) != 0) return io_error(path, "overwrite");
  if (::unlink(path.c_str()) != 0) return io_error(path, "remove");
  const auto folder = path.has_parent_path() ? path.parent_path() : std::filesystem::path{"."};
  if (!sync_folder(folder)) return io_error(folder, "sync");
  return {};
}

Result<bool> is_open_to_others(const std::filesystem::path& path) {
  struct ::stat information {};
  if (::stat(path.c_str(), &information) != 0) return io_error(path, "examine");
  // Kubernetes and others give a service its keys as root's files that its group may read.
  const bool is_given =
      information.st_uid == 0 && (::geteuid() != 0 || (information.st_mode & S_IWUSR) == 0);
  const mode_t allowed = is_given ? S_IRGRP : 0;
  return (information.st_mode & (S_IRWXG | S_IRWXO) & ~allowed) != 0;
}

Status check_private(const std::filesystem::path& path, Errc code, const char* sentence) {
  HIPPOCRYPT_TRY(const bool is_open, is_open_to_others(path));
  return is_open ? Error{code, path.string() + sentence} : Status{};
}

}  // namespace hippocrypt
