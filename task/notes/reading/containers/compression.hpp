#pragma once
// Compressed files as streams. No external program is ever started.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "task/notes/reading/input_file.hpp"

namespace hippocrypt::notes {

enum class Compression : std::uint8_t { none, gzip, zstd, xz, bzip2 };

std::string_view to_string(Compression compression);
Compression find_compression(std::string_view first_piece);

/// Returns the content of all members of a compressed file. Its streams verify the checksums and
/// stay within unpack_limits.hpp. The ratio refers to `packed_bytes` if that is given, and
/// otherwise to what has been read so far, which refuses a bomb early.
InputFile decompressed(const InputFile& file, Compression compression,
                       std::optional<std::uint64_t> packed_bytes = {});

/// Compresses with zstd. Frames that follow each other are read as one file.
std::string zstd_frame(std::string_view bytes);

}  // namespace hippocrypt::notes
