#include "task/notes/reading/input_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "base/descriptor.hpp"
#include "base/file.hpp"
#include "task/notes/reading/containers/unpack_limits.hpp"

namespace hippocrypt::notes {
namespace {

Error input_unreadable(const std::filesystem::path& name) {
  return Error{Errc::io, name.string() + ": cannot be read"};
}

Error input_forbidden(const std::filesystem::path& name) {
  return Error{Errc::io, name.string() + ": cannot be opened; may you read it?"};
}

/// All streams of a file share its descriptor, so they read the same file even if it is replaced.
class DiskStream final : public ByteStream {
 public:
  DiskStream(std::shared_ptr<const Descriptor> file, std::filesystem::path name)
      : file_{std::move(file)}, name_{std::move(name)} {}

  Result<std::size_t> read(std::span<char> buffer) override {
    const ssize_t count =
        TEMP_FAILURE_RETRY(::pread(file_->get(), buffer.data(), buffer.size(), at_));
    if (count < 0) return input_unreadable(name_);
    at_ += count;
    return static_cast<std::size_t>(count);
  }

  bool seek(std::uint64_t offset) override {
    at_ = static_cast<off_t>(offset);
    return at_ >= 0;
  }

 private:
  std::shared_ptr<const Descriptor> file_;
  std::filesystem::path name_;
  off_t at_ = 0;
};

class MemoryStream final : public ByteStream {
 public:
  explicit MemoryStream(std::shared_ptr<const std::string> bytes) : bytes_{std::move(bytes)} {}

  Result<std::size_t> read(std::span<char> buffer) override {
    const std::size_t count = bytes_->copy(buffer.data(), buffer.size(), at_);
    at_ += count;
    return count;
  }

  bool seek(std::uint64_t offset) override {
    at_ = std::min<std::size_t>(offset, bytes_->size());
    return true;
  }

 private:
  std::shared_ptr<const std::string> bytes_;
  std::size_t at_ = 0;
};

}  // namespace

Result<bool> ByteStream::read_piece(std::string& bytes) {
  // Most files of a folder are small, and should not pay for clearing a whole piece.
  constexpr std::size_t first_step = 4096;
  const std::size_t before = bytes.size();
  std::size_t filled = 0;
  while (filled < piece_bytes) {
    const std::size_t room = filled < first_step ? first_step : piece_bytes;
    bytes.resize(before + room);
    const Result<std::size_t> count = read(std::span{bytes}.subspan(before + filled));
    if (!count) {
      bytes.resize(before);
      return count.error();
    }
    if (*count == 0) break;
    filled += *count;
  }
  bytes.resize(before + filled);
  return filled > 0;
}

Result<InputFile> InputFile::from_path(const std::filesystem::path& path,
                                       const std::filesystem::path& name) {
  const std::filesystem::path& called = name.empty() ? path : name;
  std::error_code failure;
  const std::filesystem::file_status status = std::filesystem::status(path, failure);
  if (std::filesystem::is_other(status)) {
    std::ifstream pipe{path, std::ios::binary};
    if (!pipe) return input_forbidden(called);
    return from_pipe(pipe, called);
  }
  if (!std::filesystem::exists(status)) {
    return Error{Errc::not_found, called.string() + ": there is no such file"};
  }
  const std::uint64_t size = std::filesystem::file_size(path, failure);
  if (failure) return Error{Errc::io, called.string() + ": cannot open: " + failure.message()};
  const auto file = std::make_shared<const Descriptor>(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto open = [file](const std::filesystem::path& as) -> Result<std::unique_ptr<ByteStream>> {
    if (file->get() < 0) return input_forbidden(as);
    return std::unique_ptr<ByteStream>{std::make_unique<DiskStream>(file, as)};
  };
  return InputFile{called, size, open};
}

Result<InputFile> InputFile::from_pipe(std::istream& pipe, const std::filesystem::path& name) {
  auto bytes = read_rest(pipe, max_buffered_bytes);
  if (!bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{}: more than {} bytes; write them to a file and name that",
                             name.string(), max_buffered_bytes)};
  }
  if (pipe.bad()) return input_unreadable(name);
  return from_bytes(name, *std::move(bytes));
}

InputFile InputFile::from_bytes(std::filesystem::path name, std::string bytes) {
  return from_shared_bytes(std::move(name), std::make_shared<const std::string>(std::move(bytes)));
}

InputFile InputFile::from_shared_bytes(std::filesystem::path name,
                                       std::shared_ptr<const std::string> bytes) {
  const std::uint64_t size = bytes->size();
  return {std::move(name), size,
          [held = std::move(bytes)](
              const std::filesystem::path&) -> Result<std::unique_ptr<ByteStream>> {
            return std::unique_ptr<ByteStream>{std::make_unique<MemoryStream>(held)};
          }};
}

Result<std::string> InputFile::read_start(std::size_t least_bytes) const {
  HIPPOCRYPT_TRY(const auto in, open());
  std::string bytes;
  for (bool is_more = true; is_more && bytes.size() < least_bytes;) {
    HIPPOCRYPT_TRY(is_more, in->read_piece(bytes));
  }
  return bytes;
}

Result<std::string> InputFile::read_all(std::size_t limit_bytes) const {
  if (size_.value_or(0) <= limit_bytes) {
    HIPPOCRYPT_TRY(std::string bytes, read_start(limit_bytes + 1));
    if (bytes.size() <= limit_bytes) return bytes;
  }
  return Error{Errc::limit_exceeded,
               fmt::format("{}: more than the limit of {} bytes; unpack or split the file",
                           name_.string(), limit_bytes)};
}

}  // namespace hippocrypt::notes
