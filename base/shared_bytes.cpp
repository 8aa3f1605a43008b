#include "base/shared_bytes.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <map>
#include <mutex>

#include "base/descriptor.hpp"

namespace hippocrypt {
namespace {

/// Holds where each mapped file begins and ends. It is never destroyed, as mappings may outlive it.
struct MappedRanges {
  std::mutex mutex;
  std::map<std::uintptr_t, std::uintptr_t> ends;
};
MappedRanges& mapped_ranges() {
  static auto* const ranges = new MappedRanges;
  return *ranges;
}

/// A mapping that removes itself.
struct Mapping {
  void* data;
  std::size_t size_bytes;
  Mapping(void* at, std::size_t size) : data{at}, size_bytes{size} {
    const std::scoped_lock lock{mapped_ranges().mutex};
    mapped_ranges().ends[address()] = address() + size;
  }
  std::uintptr_t address() const { return reinterpret_cast<std::uintptr_t>(data); }
  Mapping(const Mapping&) = delete;
  Mapping& operator=(const Mapping&) = delete;
  ~Mapping() {
    const std::scoped_lock lock{mapped_ranges().mutex};
    mapped_ranges().ends.erase(address());
    ::munmap(data, size_bytes);
  }
};

Error cannot_map(const std::filesystem::path& path) {
  return {errno == ENOENT ? Errc::not_found : Errc::io,
          path.string() + ": cannot map: " + std::strerror(errno)};
}

}  // namespace

bool same_bytes(ByteView a, ByteView b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end());
}

Result<SharedBytes> map_file(const std::filesystem::path& path, std::size_t limit_bytes) {
  const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
  if (file.get() < 0) return cannot_map(path);
  struct stat facts {};
  if (::fstat(file.get(), &facts) != 0) return cannot_map(path);
  if (!S_ISREG(facts.st_mode)) {
    return Error{Errc::io, path.string() + ": is not a regular file; only those can be mapped"};
  }
  const auto size = static_cast<std::size_t>(facts.st_size);
  if (size > limit_bytes) {
    return Error{Errc::limit_exceeded, path.string() + ": " + std::to_string(size) +
                                           " bytes; the limit is " + std::to_string(limit_bytes)};
  }
  if (size == 0) return SharedBytes{Bytes{}};  // an empty file cannot be mapped
  void* const data = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.get(), 0);
  if (data == MAP_FAILED) return cannot_map(path);
  const auto mapping = std::make_shared<const Mapping>(data, size);
  return SharedBytes{mapping, ByteView{static_cast<const std::uint8_t*>(data), size}};
}

void release_mapped_pages(ByteView bytes) {
  const auto first = reinterpret_cast<std::uintptr_t>(bytes.data());
  {
    const std::scoped_lock lock{mapped_ranges().mutex};
    const auto next = mapped_ranges().ends.upper_bound(first);
    if (next == mapped_ranges().ends.begin() || first >= std::prev(next)->second) return;
  }
  const std::size_t before = first % static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  ::madvise(const_cast<std::uint8_t*>(bytes.data()) - before, bytes.size() + before, MADV_DONTNEED);
}

}  // namespace hippocrypt
