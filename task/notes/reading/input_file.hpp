#pragma once
// Bytes that can be read from their start as often as needed, wherever they come from.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

inline constexpr std::size_t piece_bytes = std::size_t{1} << 16;

/// One pass over a file. Its errors begin with the file's name.
class ByteStream {
 public:
  ByteStream() = default;
  ByteStream(const ByteStream&) = delete;
  ByteStream& operator=(const ByteStream&) = delete;
  virtual ~ByteStream() = default;

  /// Fills the beginning of `buffer`, which is not empty, and returns the number of bytes: 0 at the
  /// end. Errors: io; malformed (packed data is damaged or cut off); limit_exceeded; unsupported.
  virtual Result<std::size_t> read(std::span<char> buffer) = 0;
  /// Continues at this byte. Returns false unless the file has a size().
  virtual bool seek(std::uint64_t /*offset*/) { return false; }

  /// Appends piece_bytes bytes, or fewer if they are the last. Returns false if there are none.
  Result<bool> read_piece(std::string& bytes);
};

/// Copies are cheap, and a stream may outlive its file.
class InputFile {
 public:
  using Opener = std::function<Result<std::unique_ptr<ByteStream>>()>;

  InputFile(std::filesystem::path name, std::optional<std::uint64_t> size, Opener opener)
      : name_{std::move(name)}, size_{size}, opener_{std::move(opener)} {}

  /// Takes a file, or reads a pipe into memory. Messages call it `name`, if that is given. Errors:
  /// not_found; io; limit_exceeded (max_buffered_bytes of a pipe).
  static Result<InputFile> from_path(const std::filesystem::path& path,
                                     const std::filesystem::path& name = {});
  /// Reads what a pipe still has into memory. Errors: io, limit_exceeded.
  static Result<InputFile> from_pipe(std::istream& pipe, const std::filesystem::path& name);
  static InputFile from_bytes(std::filesystem::path name, std::string bytes);
  static InputFile from_shared_bytes(std::filesystem::path name,
                                     const std::shared_ptr<const std::string>& bytes);

  /// Returns what messages call the file.
  const std::filesystem::path& name() const { return name_; }
  /// Returns nothing for bytes that are unpacked while they are read.
  std::optional<std::uint64_t> size() const { return size_; }

  /// Errors: those of ByteStream::read.
  Result<std::unique_ptr<ByteStream>> open() const { return opener_(); }
  /// Returns whole pieces from the start: at least `least_bytes`, or all. Errors: the same.
  Result<std::string> read_start(std::size_t least_bytes = piece_bytes) const;

 private:
  std::filesystem::path name_;
  std::optional<std::uint64_t> size_;
  Opener opener_;
};

}  // namespace hippocrypt::notes
