#pragma once
// What a compressed file or an archive may unpack to.

#include <cstddef>
#include <cstdint>
#include <filesystem>

#include "hippocrypt/result.hpp"

namespace hippocrypt::notes {

inline constexpr std::uint64_t max_unpacked_bytes = std::uint64_t{64} << 30;
/// Clinical text shrinks to a third or a tenth, and very repetitive exports some hundredfold.
inline constexpr std::uint64_t max_unpack_ratio = 500;
/// Up to this size, any ratio is accepted.
inline constexpr std::uint64_t any_ratio_bytes = std::uint64_t{128} << 20;
inline constexpr std::size_t max_archive_entries = 4'000'000;
inline constexpr std::size_t max_entry_name_bytes = 1024;
/// An archive may hold archives, but these may not.
inline constexpr std::size_t max_archive_depth = 2;
/// A pipe is held in memory, and so is a zip that is itself packed.
inline constexpr std::size_t max_buffered_bytes = std::size_t{512} << 20;
/// `xz -9` needs 65 MiB to unpack.
inline constexpr std::uint64_t max_xz_memory_bytes = std::uint64_t{256} << 20;
/// libzstd enforces this limit itself.
inline constexpr std::uint64_t max_zstd_window_bytes = std::uint64_t{128} << 20;

/// Checks what `packed` bytes of the file unpack to. Errors: limit_exceeded.
Status check_unpacked(const std::filesystem::path& name, std::uint64_t packed,
                      std::uint64_t unpacked);

}  // namespace hippocrypt::notes
