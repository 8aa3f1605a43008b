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

/// Reads a file on disk or in memory, whose bytes can be fetched at any offset.
class SeekableStream final : public ByteStream {
 public:
  using ReadAt = std::function<Result<std::size_t>(std::uint64_t offset, std::span<char> buffer)>;
  explicit SeekableStream(ReadAt read_at) : read_at_{std::move(read_at)} {}

  Result<std::size_t> read(std::span<char> buffer) override {
    HIPPOCRYPT_TRY(const std::size_t count, read_at_(at_, buffer));
    at_ += count;
    return count;
  }

  bool seek(std::uint64_t offset) override {
    at_ = offset;
    return true;
  }

 private:
  ReadAt read_at_;
  std::uint64_t at_ = 0;
};

InputFile::Opener opener_of(SeekableStream::ReadAt read_at) {
  return [read_at = std::move(read_at)]() -> std::unique_ptr<ByteStream> {
    return std::make_unique<SeekableStream>(read_at);
  };
}

}  // namespace

Result<bool> ByteStream::read_piece(std::string& bytes) {
  const std::size_t before = bytes.size();
  Result<std::size_t> count = piece_bytes;
  bytes.resize_and_overwrite(before + piece_bytes, [&](char* data, std::size_t /*size*/) {
    std::size_t end = before;
    while (end < before + piece_bytes && count && *count > 0) {
      count = read({data + end, data + before + piece_bytes});
      if (count) end += *count;
    }
    return end;
  });
  if (!count) return count.error();
  return bytes.size() > before;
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
  // All streams share the descriptor, so they read the same file even if it is replaced.
  const auto file = std::make_shared<const Descriptor>(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const auto read_at = [file, called](std::uint64_t at, std::span<char> to) -> Result<std::size_t> {
    if (file->get() < 0) return input_forbidden(called);
    const ssize_t count =
        TEMP_FAILURE_RETRY(::pread(file->get(), to.data(), to.size(), static_cast<off_t>(at)));
    if (count < 0) return input_unreadable(called);
    return static_cast<std::size_t>(count);
  };
  return InputFile{called, size, opener_of(read_at)};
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
                                       const std::shared_ptr<const std::string>& bytes) {
  const auto read_at = [bytes](std::uint64_t at, std::span<char> to) {
    return bytes->copy(to.data(), to.size(), std::min<std::uint64_t>(at, bytes->size()));
  };
  return {std::move(name), bytes->size(), opener_of(read_at)};
}

Result<std::string> InputFile::read_start(std::size_t least_bytes) const {
  HIPPOCRYPT_TRY(const auto in, open());
  std::string bytes;
  for (bool is_more = true; is_more && bytes.size() < least_bytes;) {
    HIPPOCRYPT_TRY(is_more, in->read_piece(bytes));
  }
  return bytes;
}

}  // namespace hippocrypt::notes
