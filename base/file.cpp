#include "base/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <utility>

#include "base/descriptor.hpp"

namespace hippocrypt {
namespace {

Error os_error(const std::filesystem::path& path, const char* what) {
  return Error{errno == ENOENT ? Errc::not_found : Errc::io,
               path.string() + ": cannot " + what + ": " + std::strerror(errno)};
}

std::filesystem::path folder_of(const std::filesystem::path& path) {
  return path.has_parent_path() ? path.parent_path() : std::filesystem::path{"."};
}

/// What comes out of a pipe or device.
Result<Bytes> read_pipe(const std::filesystem::path& path, std::size_t limit_bytes) {
  std::ifstream in{path, std::ios::binary};
  const auto text = read_rest(in, limit_bytes);
  if (!text) {
    return Error{Errc::limit_exceeded, path.string() + ": more than the limit of " +
                                           std::to_string(limit_bytes) + " bytes"};
  }
  // The end was reached, or there was nothing to open.
  if (in.bad() || !in.eof()) return Error{Errc::io, path.string() + ": cannot read"};
  return Bytes(text->begin(), text->end());
}

}  // namespace

Result<Bytes> read_file(const std::filesystem::path& path, std::size_t limit_bytes) {
  std::error_code failure;
  if (std::filesystem::is_directory(path, failure)) {
    return Error{Errc::io, path.string() + ": is a folder; a file is needed"};
  }
  if (std::filesystem::is_other(path, failure)) return read_pipe(path, limit_bytes);
  const auto size = std::filesystem::file_size(path, failure);
  if (failure) {
    const bool missing = failure == std::errc::no_such_file_or_directory;
    return Error{missing ? Errc::not_found : Errc::io,
                 path.string() + ": cannot open: " + failure.message()};
  }
  if (size > limit_bytes) {
    return Error{Errc::limit_exceeded, path.string() + ": " + std::to_string(size) +
                                           " bytes; the limit is " + std::to_string(limit_bytes)};
  }
  std::ifstream in{path, std::ios::binary};
  Bytes bytes(size);
  if (!in.read(reinterpret_cast<char*>(bytes.data()), static_cast<std::streamsize>(size))) {
    return Error{Errc::io, path.string() + ": cannot read"};
  }
  return bytes;
}

Result<std::string> read_text_file(const std::filesystem::path& path, std::size_t limit_bytes) {
  HIPPOCRYPT_TRY(const Bytes bytes, read_file(path, limit_bytes));
  return std::string(bytes.begin(), bytes.end());
}

std::optional<std::string> read_rest(std::istream& in, std::size_t limit_bytes) {
  constexpr std::size_t piece_bytes = std::size_t{1} << 16;
  std::string text;
  while (in) {
    const std::size_t size = text.size();
    text.resize(size + piece_bytes);
    in.read(text.data() + size, static_cast<std::streamsize>(piece_bytes));
    text.resize(size + static_cast<std::size_t>(in.gcount()));
    if (text.size() > limit_bytes) return {};
  }
  return text;
}

Status write_file_atomically(const std::filesystem::path& path, ByteView bytes, Readers readers) {
  HIPPOCRYPT_TRY(AtomicFile file, AtomicFile::create(path, readers));
  HIPPOCRYPT_TRY_VOID(file.append(bytes));
  return file.commit();
}

Result<bool> create_private_folder(const std::filesystem::path& path) {
  const auto folder = path.has_filename() ? path : path.parent_path();
  std::error_code failure;
  std::filesystem::create_directories(folder_of(folder), failure);
  if (!failure && ::mkdir(folder.c_str(), 0700) == 0) return true;
  if (!failure) failure = {errno, std::generic_category()};
  std::error_code ignored;
  if (std::filesystem::is_directory(folder, ignored)) return false;
  return Error{Errc::io, folder.string() + ": cannot create: " + failure.message()};
}

Result<AtomicFile> AtomicFile::create(const std::filesystem::path& path, Readers readers) {
  if (path == "-") {
    const int fd = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
    if (fd < 0) return os_error("standard output", "open");
    return AtomicFile{"standard output", {}, fd};
  }
  std::error_code failure;
  const auto status = std::filesystem::status(path, failure);
  // A pipe or device, such as /dev/null, is written and never replaced.
  if (std::filesystem::is_other(status)) {
    const int fd = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
    if (fd < 0) return os_error(path, "open");
    return AtomicFile{path, {}, fd};
  }
  const auto folder = folder_of(path);
  std::filesystem::create_directories(folder, failure);
  if (failure) return Error{Errc::io, folder.string() + ": cannot create: " + failure.message()};
  const std::string temporary = path.string() + ".tmp." + std::to_string(::getpid());
  const bool is_private = readers == Readers::owner;
  if (is_private) ::unlink(temporary.c_str());  // one that a crash has left would keep its mode
  const int fd =
      ::open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, is_private ? 0600 : 0644);
  if (fd < 0) return os_error(temporary, "create");
  return AtomicFile{path, temporary, fd};
}

AtomicFile::AtomicFile(AtomicFile&& other) noexcept
    : path_{std::move(other.path_)},
      temporary_{std::move(other.temporary_)},
      fd_{std::exchange(other.fd_, -1)} {}

AtomicFile::~AtomicFile() {
  if (fd_ < 0) return;
  ::close(fd_);
  if (!temporary_.empty()) ::unlink(temporary_.c_str());
}

Status AtomicFile::append(ByteView bytes) {
  if (!write_all(fd_, bytes)) return os_error(temporary_.empty() ? path_ : temporary_, "write");
  return {};
}

Status AtomicFile::commit() {
  if (temporary_.empty()) {
    ::close(std::exchange(fd_, -1));
    return {};
  }
  if (::fsync(fd_) != 0) return os_error(temporary_, "sync");
  if (::rename(temporary_.c_str(), path_.c_str()) != 0) return os_error(path_, "replace");
  ::close(std::exchange(fd_, -1));
  const auto folder = folder_of(path_);
  if (!sync_folder(folder)) return os_error(folder, "sync");
  return {};
}

Status remove_file(const std::filesystem::path& path) {
  std::error_code failure;
  std::filesystem::remove(path, failure);
  if (failure) return Error{Errc::io, path.string() + ": cannot remove: " + failure.message()};
  return {};
}

bool is_there(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

}  // namespace hippocrypt
