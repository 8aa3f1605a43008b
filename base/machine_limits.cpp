#include "base/machine_limits.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

namespace hippocrypt {
namespace {

using Path = std::filesystem::path;

std::optional<std::uint64_t> number_in(const Path& file) {
  std::uint64_t value = 0;
  if (std::ifstream in{file}; in >> value) return value;  // "max" is no number
  return std::nullopt;
}

/// The number behind `name` in a file of lines like "MemAvailable:  123 kB".
std::optional<std::uint64_t> field_in(const Path& file, const std::string& name) {
  std::ifstream in{file};
  for (std::string line; std::getline(in, line);) {
    std::istringstream words{line};
    std::string key;
    std::uint64_t value = 0;
    if (words >> key >> value && key == name) return value;
  }
  return std::nullopt;
}

/// Whether `word` is in a list like "cpu,cpuacct".
bool lists(const std::string& list, const std::string& word) {
  std::istringstream words{list};
  for (std::string each; std::getline(words, each, ',');) {
    if (each == word) return true;
  }
  return false;
}

/// The folders of this process's control group and of all above it. `controller`: one of version 1,
/// such as "memory"; empty: version 2. In a container the group's own folder may lie at the top.
std::vector<Path> groups(const Path& root, const std::string& controller) {
  std::vector<Path> folders;
  std::ifstream in{root / "proc/self/cgroup"};
  for (std::string line; std::getline(in, line);) {
    const auto first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string names = line.substr(first + 1, second - first - 1);
    if (controller.empty() ? !names.empty() : !lists(names, controller)) continue;
    folders.push_back(root / "sys/fs/cgroup" / names);
    for (const auto& part : Path{line.substr(second + 1)}.relative_path()) {
      if (part == "..") break;  // it is outside of what the container sees
      folders.push_back(folders.back() / part);
    }
  }
  return folders;
}

/// How many processors a group's time is worth; nothing where it has no quota.
std::optional<std::size_t> worth(std::optional<std::uint64_t> quota,
                                 std::optional<std::uint64_t> period) {
  if (!quota || !period || *period == 0) return std::nullopt;
  return std::max<std::size_t>(1, *quota / *period + (*quota % *period != 0 ? 1 : 0));
}

std::optional<std::uint64_t> period_in(const Path& file) {
  std::string quota;
  std::uint64_t period = 0;
  if (std::ifstream in{file}; in >> quota >> period) return period;
  return std::nullopt;
}

/// Processors that the scheduler lets the process run on.
std::size_t scheduled_processors() {
  constexpr int most = 8192;
  cpu_set_t* const set = CPU_ALLOC(most);
  if (set == nullptr) return std::max(1U, std::thread::hardware_concurrency());
  const std::size_t size = CPU_ALLOC_SIZE(most);
  const bool known = ::sched_getaffinity(0, size, set) == 0;
  const int count = known ? CPU_COUNT_S(size, set) : 0;
  CPU_FREE(set);
  if (count > 0) return static_cast<std::size_t>(count);
  return std::max(1U, std::thread::hardware_concurrency());
}

/// The names that both versions of control groups have for the same.
struct MemoryFiles {
  const char *controller, *limit, *used, *active, *inactive;
};
constexpr MemoryFiles memory_files[] = {
    {"", "memory.max", "memory.current", "active_file", "inactive_file"},
    {"", "memory.high", "memory.current", "active_file", "inactive_file"},
    {"memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_active_file",
     "total_inactive_file"}};

std::optional<std::uint64_t> left_in_group(const Path& group, const MemoryFiles& names) {
  const auto limit = number_in(group / names.limit), used = number_in(group / names.used);
  if (!limit || !used) return std::nullopt;
  const std::uint64_t cache = field_in(group / "memory.stat", names.active).value_or(0) +
                              field_in(group / "memory.stat", names.inactive).value_or(0);
  const std::uint64_t held = *used - std::min(*used, cache);
  return *limit - std::min(*limit, held);
}

std::optional<std::uint64_t> left_of_own_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_AS, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  const auto pages = number_in("/proc/self/statm");
  const long page = ::sysconf(_SC_PAGESIZE);
  if (!pages || page <= 0) return std::nullopt;
  return limit.rlim_cur -
         std::min<std::uint64_t>(limit.rlim_cur, *pages * static_cast<std::uint64_t>(page));
}

}  // namespace

std::size_t allowed_processors(const Path& root) {
  std::size_t count = scheduled_processors();
  for (const Path& group : groups(root, "")) {
    const auto quota = worth(number_in(group / "cpu.max"), period_in(group / "cpu.max"));
    count = std::min(count, quota.value_or(count));
  }
  for (const Path& group : groups(root, "cpu")) {
    const auto quota =
        worth(number_in(group / "cpu.cfs_quota_us"), number_in(group / "cpu.cfs_period_us"));
    count = std::min(count, quota.value_or(count));
  }
  return count;
}

std::optional<std::uint64_t> available_memory(const Path& root) {
  std::optional<std::uint64_t> least;
  const auto note = [&least](std::optional<std::uint64_t> bytes) {
    if (bytes) least = std::min(*bytes, least.value_or(*bytes));
  };
  if (const auto kibibytes = field_in(root / "proc/meminfo", "MemAvailable:")) {
    note(*kibibytes * 1024);
  }
  for (const MemoryFiles& names : memory_files) {
    for (const Path& group : groups(root, names.controller)) note(left_in_group(group, names));
  }
  note(left_of_own_limit());
  return least;
}

std::uint64_t available_swap(const Path& root) {
  std::uint64_t least = field_in(root / "proc/meminfo", "SwapFree:").value_or(0) * 1024;
  const auto note = [&least](const Path& limit_file, const Path& taken_file) {
    const auto limit = number_in(limit_file), taken = number_in(taken_file);
    if (limit && taken) least = std::min(least, *limit - std::min(*limit, *taken));
  };
  for (const Path& group : groups(root, ""))
    note(group / "memory.swap.max", group / "memory.swap.current");
  // Version 1 limits the sum of memory and swap, and writes "no limit" as a huge number.
  for (const Path& group : groups(root, "memory")) {
    const Path both = group / "memory.memsw.limit_in_bytes";
    if (number_in(both) < std::uint64_t{1} << 60) note(both, group / "memory.limit_in_bytes");
  }
  return least;
}

Status check_room_for(const char* what, std::uint64_t bytes) {
  const auto available = available_memory();
  const std::uint64_t swap = available_swap();
  if (!available || *available + swap >= bytes) return {};
  const bool is_large = bytes >= 1'000'000'000;
  const double unit = is_large ? 1e9 : 1e6;
  const char* const name = is_large ? "GB" : "MB";
  char text[256];
  std::snprintf(text, sizeof text,
                "not enough memory: %s take %.2f %s, and %.2f %s are available; stop other "
                "programs, use a larger machine, or raise the limit of the process or its "
                "container",
                what, static_cast<double>(bytes) / unit, name,
                static_cast<double>(*available) / unit, name);
  return Error{Errc::limit_exceeded, text};
}

}  // namespace hippocrypt
