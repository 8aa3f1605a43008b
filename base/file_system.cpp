#include "base/file_system.hpp"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cerrno>
#include <span>

namespace hippocrypt {
namespace {

struct FileSystem {
  unsigned long magic;  ///< statfs(2)
  const char* name;
};
constexpr FileSystem network_file_systems[] = {
    {0x6969, "NFS"},        {0xff534d42, "CIFS"}, {0xfe534d42, "SMB"}, {0x517b, "SMB"},
    {0x5346414f, "AFS"},    {0x73757245, "Coda"}, {0x01021997, "9P"},  {0x00c36400, "Ceph"},
    {0x0bd00bd0, "Lustre"}, {0x01161970, "GFS2"}};

constexpr FileSystem local_file_systems[] = {
    {0xef53, "ext2 to ext4"}, {0x58465342, "XFS"},      {0x9123683e, "Btrfs"},
    {0x2fc12fc1, "ZFS"},      {0xf2f52010, "F2FS"},     {0xca451a4e, "bcachefs"},
    {0x3153464a, "JFS"},      {0x52654973, "ReiserFS"}, {0x3434, "NILFS"},
    {0x4d44, "FAT"},          {0x2011bab0, "exFAT"},    {0x7366746e, "NTFS"},
    {0x01021994, "tmpfs"},    {0x858458f6, "ramfs"},    {0x794c7630, "overlay"}};

/// Returns an empty name if the file system of `path` is not among `known`.
std::string file_system_among(std::span<const FileSystem> known,
                              const std::filesystem::path& path) {
  std::error_code ignored;
  std::filesystem::path place = std::filesystem::absolute(path, ignored);
  struct ::statfs found {};
  while (::statfs(place.c_str(), &found) != 0) {
    if (place == place.parent_path()) return {};
    place = place.parent_path();
  }
  const auto magic = static_cast<unsigned long>(found.f_type) & 0xffffffffUL;
  for (const FileSystem& each : known) {
    if (each.magic == magic) return each.name;
  }
  return {};
}

/// glibc has had renameat2() since 2.28 only.
bool rename_without_replacing(const char* from, const char* to) {
#ifdef RENAME_NOREPLACE
  return ::syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) == 0;
#else
  errno = ENOSYS;
  return false;
#endif
}

}  // namespace

std::string network_file_system(const std::filesystem::path& path) {
  return file_system_among(network_file_systems, path);
}

bool is_known_local(const std::filesystem::path& path) {
  return !file_system_among(local_file_systems, path).empty();
}

bool put_in_place(const std::filesystem::path& temporary, const std::filesystem::path& path) {
  bool is_there = ::link(temporary.c_str(), path.c_str()) == 0;
  const bool has_links = is_there || (errno != EPERM && errno != EOPNOTSUPP && errno != ENOSYS);
  if (!has_links) is_there = rename_without_replacing(temporary.c_str(), path.c_str());
  const int cause = errno;
  ::unlink(temporary.c_str());
  errno = cause;
  return is_there;
}

}  // namespace hippocrypt
