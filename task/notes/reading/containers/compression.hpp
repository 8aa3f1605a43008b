#pragma once
// Compressed files as streams. No external program is ever started.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

enum class Compression : std::uint8_t { none, gzip, zstd, xz, bzip2 };

std::string_view to_string(Compression compression);
Compression find_compression(std::string_view first_piece);

/// Names the cause where libzstd would refuse the first frame, which libarchive reports as damage.
/// Other data passes. Errors: limit_exceeded.
Status check_zstd_window(const std::filesystem::path& name, std::string_view first_piece);

/// Returns the content of all members of a compressed file. Its streams verify the checksums and
/// stay within unpack_limits.hpp. The ratio refers to `packed_bytes` if that is given, and
/// otherwise to what has been read so far, which refuses a bomb early.
InputFile decompressed(const InputFile& file, Compression compression,
                       std::optional<std::uint64_t> packed_bytes = {});

/// Appends the next piece; false at the end.
using PieceSource = std::function<Result<bool>(std::string&)>;

/// Returns `start` and what follows it, compressed with zstd. Errors: those of `rest`; unsupported.
Result<std::string> compress_with_zstd(std::string start, const PieceSource& rest);

}  // namespace hippocrypt::notes
