#include "base/allocation.hpp"

#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>  // tells which C library this is
#include <mutex>
#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace hippocrypt {
namespace {

constexpr int threshold_bytes = 32 << 20;

std::mutex mutex;  // around both
const char* largest = "";
std::uint64_t largest_bytes = 0;

}  // namespace

void keep_freed_memory() {
#ifdef __GLIBC__
  static_cast<void>(mallopt(M_MMAP_THRESHOLD, threshold_bytes));
  static_cast<void>(mallopt(M_TRIM_THRESHOLD, 512 << 20));
#endif
}

void keep_memory_between_steps() {
#ifdef __GLIBC__
  static_cast<void>(mallopt(M_TRIM_THRESHOLD, -1));
  // Other threads than the first have heaps of 64 MiB, which go when empty unless the pad needs
  // them.
  static_cast<void>(mallopt(M_TOP_PAD, 64 << 20));
#endif
}

void prefer_huge_pages(void* block, std::size_t bytes) {
  if (bytes < threshold_bytes) return;
  const std::size_t before =
      reinterpret_cast<std::uintptr_t>(block) % static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  static_cast<void>(::madvise(static_cast<char*>(block) - before, bytes + before, MADV_HUGEPAGE));
}

void return_freed_memory() {
#ifdef __GLIBC__
  static_cast<void>(malloc_trim(0));
#endif
}

void limit_heaps([[maybe_unused]] std::size_t count) {
#ifdef __GLIBC__
  static_cast<void>(mallopt(M_ARENA_MAX, static_cast<int>(std::clamp<std::size_t>(count, 1, 64))));
#endif
}

void announce_memory(const char* what, std::uint64_t bytes) {
  const std::lock_guard lock{mutex};
  if (bytes > largest_bytes) {
    largest_bytes = bytes;
    largest = what;
  }
}

const char* no_memory_text() {
  static char text[256];
  const std::lock_guard lock{mutex};
  if (largest_bytes > 0) {
    std::snprintf(text, sizeof text,
                  "not enough memory: %s alone take %.1f GB; free some, or raise the limit of the "
                  "process (ulimit -v)",
                  largest, static_cast<double>(largest_bytes) / 1e9);
  } else {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    std::snprintf(text, sizeof text,
                  "not enough memory: the program held %.1f GB and was refused more; free some, or "
                  "raise the limit of the process (ulimit -v)",
                  static_cast<double>(usage.ru_maxrss) / 1e6);  // which is in kilobytes
  }
  return text;
}

}  // namespace hippocrypt
