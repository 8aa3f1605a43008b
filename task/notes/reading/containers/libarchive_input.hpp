#pragma once
// Feeds a reader of libarchive from a ByteStream.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "task/notes/reading/input_file.hpp"

struct archive;

namespace hippocrypt::notes {

/// Returns the error for packed data that cannot be read; `what` is "gzip data" or "zip archive".
Error damaged_container(const std::filesystem::path& name, std::string_view what);

class LibarchiveInput {
 public:
  /// With a `size`, libarchive may seek. `what` is a literal, as for damaged_container.
  LibarchiveInput(std::unique_ptr<ByteStream> in, std::filesystem::path name,
                  std::optional<std::uint64_t> size, std::string_view what);
  LibarchiveInput(const LibarchiveInput&) = delete;
  LibarchiveInput& operator=(const LibarchiveInput&) = delete;
  ~LibarchiveInput();

  archive* handle() const { return handle_; }
  const std::filesystem::path& name() const { return name_; }

  /// Begins to read, once the caller has enabled a format. Errors: failure().
  Status open();
  /// Reads from the current entry, as ByteStream::read does.
  Result<std::size_t> read(std::span<char> buffer);
  /// Reads what libarchive has left of the stream, whose checksum is at its end.
  Status drain();
  /// Returns the stream's error, or else that the data is damaged. libarchive's own words are not
  /// used, as they may name an entry.
  Error failure() const;

  /// Returns how far the stream has been read.
  std::uint64_t position() const { return position_; }
  /// Returns the position after the last byte so far that is not zero.
  std::uint64_t content_end() const { return content_end_; }

 private:
  /// Reads the next piece; false on an error.
  bool fill();
  std::int64_t seek(std::int64_t offset, int whence);

  std::unique_ptr<ByteStream> in_;
  std::filesystem::path name_;
  std::optional<std::uint64_t> size_;
  std::string_view what_;
  archive* handle_;
  std::string piece_;
  std::uint64_t position_ = 0, content_end_ = 0;
  std::optional<Error> error_;
};

}  // namespace hippocrypt::notes
