#pragma once
// Whole-file reading with a stated limit, and atomic durable writing.

#include <cstdint>
#include <filesystem>
#include <istream>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt {

/// Who may read a new file from its first byte: whoever the umask allows, or its owner alone.
enum class Readers : std::uint8_t { usual, owner };

/// The file's bytes. Errors: not_found, io, limit_exceeded (larger than `limit_bytes`).
Result<Bytes> read_file(const std::filesystem::path& path, std::size_t limit_bytes);
/// The same as text.
Result<std::string> read_text_file(const std::filesystem::path& path, std::size_t limit_bytes);
/// What is left of a stream, such as a pipe; nothing if it is more than `limit_bytes`. Whether it
/// could be read is in the stream's state.
std::optional<std::string> read_rest(std::istream& in, std::size_t limit_bytes);
/// Writes a temporary file beside `path`, syncs it, renames it over `path` and syncs the folder, so
/// that a crash leaves the old or the new file, never a part. Creates missing folders. Errors: io.
Status write_file_atomically(const std::filesystem::path& path, ByteView bytes,
                             Readers readers = Readers::usual);

/// Creates a folder that only its owner can enter, and the missing ones above it as usual. Returns
/// false if the folder exists, whose permissions then stay as they are. Errors: io.
Result<bool> create_private_folder(const std::filesystem::path& path);

/// The same for a file that is larger than memory should hold: appended to in pieces, and there
/// only once commit() has succeeded. Without commit() nothing is left behind.
class AtomicFile {
 public:
  /// Creates missing folders. Errors: io.
  static Result<AtomicFile> create(const std::filesystem::path& path,
                                   Readers readers = Readers::usual);
  AtomicFile(AtomicFile&& other) noexcept;
  AtomicFile& operator=(AtomicFile&&) = delete;
  ~AtomicFile();

  /// Errors: io.
  Status append(ByteView bytes);
  /// Syncs and renames; the last call. Errors: io.
  Status commit();

 private:
  AtomicFile(std::filesystem::path path, std::filesystem::path temporary, int fd)
      : path_{std::move(path)}, temporary_{std::move(temporary)}, fd_{fd} {}
  std::filesystem::path path_, temporary_;
  int fd_;  ///< -1 once committed or moved from
};

/// Succeeds too if there is no such file. Errors: io.
Status remove_file(const std::filesystem::path& path);

/// Whether anything has this name; false also where the system does not say.
bool is_there(const std::filesystem::path& path);

}  // namespace hippocrypt
