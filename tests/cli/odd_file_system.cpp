// Preloaded into a program: its files lie on a file system of another kind.
// ODD_FILE_SYSTEM=nfs: a network's. ODD_FILE_SYSTEM=no-links: one without hard links.

#include <dlfcn.h>
#include <sys/vfs.h>

#include <cerrno>
#include <cstdlib>
#include <string_view>

namespace {

bool is(std::string_view kind) {
  const char* const value = std::getenv("ODD_FILE_SYSTEM");
  return value != nullptr && value == kind;
}

}  // namespace

extern "C" int link(const char* from, const char* to) noexcept {
  using Link = int (*)(const char*, const char*);
  static const auto real = reinterpret_cast<Link>(dlsym(RTLD_NEXT, "link"));
  if (!is("no-links")) return real(from, to);
  errno = EPERM;
  return -1;
}

extern "C" int statfs(const char* path, struct statfs* found) noexcept {
  using Statfs = int (*)(const char*, struct statfs*);
  static const auto real = reinterpret_cast<Statfs>(dlsym(RTLD_NEXT, "statfs"));
  const int result = real(path, found);
  if (result == 0 && is("nfs")) found->f_type = 0x6969;
  if (result == 0 && is("gpfs")) found->f_type = 0x47504653;
  return result;
}
