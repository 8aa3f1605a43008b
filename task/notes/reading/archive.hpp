#pragma once
// The entries of zip and tar archives, as streams. Nothing is written to disk.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

enum class ArchiveKind : std::uint8_t { none, zip, tar };

ArchiveKind find_archive_kind(std::string_view first_piece);

struct ArchiveEntry {
  enum class Type : std::uint8_t { file, hard_link, symbolic_link, other };

  Type type = Type::other;
  std::string name;        ///< as stored: any bytes, also "/" or ".." at the start
  std::string target;      ///< of a link
  std::uint64_t size = 0;  ///< as declared
};

/// Walks over the entries in their stored order, and is the stream of the current one. What it
/// unpacks stays within containers/unpack_limits.hpp. No error names an entry.
class ArchiveReader : public ByteStream {
 public:
  /// A zip must have a size(), as its directory is at its end. Errors: those of ByteStream::read.
  static Result<std::unique_ptr<ArchiveReader>> open(const InputFile& file);

  /// Moves to the next entry; false if there is none. Errors: those of ByteStream::read; an
  /// encrypted entry is unsupported.
  virtual Result<bool> next() = 0;
  virtual const ArchiveEntry& entry() const = 0;
};

/// Opens the first file of this name, whatever its case and with or without a leading "/". Each
/// call walks over the names before it. Errors: not_found; those of ArchiveReader::next.
Result<std::unique_ptr<ByteStream>> open_entry(const InputFile& zip, std::string_view name);

}  // namespace hippocrypt::notes
