#include "task/notes/reading/containers/unpack_limits.hpp"

#include <fmt/format.h>

namespace hippocrypt::notes {

Status check_unpacked(const std::filesystem::path& name, std::uint64_t packed,
                      std::uint64_t unpacked) {
  if (unpacked > max_unpacked_bytes) {
    return Error{Errc::limit_exceeded,
                 fmt::format("{}: unpacks to more than the limit of {} GiB; split the export",
                             name.string(), max_unpacked_bytes >> 30)};
  }
  if (unpacked <= any_ratio_bytes || unpacked / max_unpack_ratio <= packed) return {};
  return Error{Errc::limit_exceeded,
               fmt::format("{}: unpacks to more than the limit of {} times its size, as a "
                           "decompression bomb does; if you trust the file, unpack it yourself",
                           name.string(), max_unpack_ratio)};
}

}  // namespace hippocrypt::notes
