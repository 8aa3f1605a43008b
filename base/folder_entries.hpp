#pragma once
// Lists a folder without exceptions.

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <vector>

namespace hippocrypt {

/// Returns up to `most` entries, sorted. A folder that cannot be read has none.
inline std::vector<std::filesystem::path> folder_entries(const std::filesystem::path& folder,
                                                         std::size_t most = SIZE_MAX) {
  std::vector<std::filesystem::path> paths;
  std::error_code failure;
  for (std::filesystem::directory_iterator entry{folder, failure}, end;
       !failure && entry != end && paths.size() < most; entry.increment(failure)) {
    paths.push_back(entry->path());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

/// Returns the folder, or else the nearest one above it that exists.
inline std::filesystem::path nearest_existing(std::filesystem::path folder) {
  std::error_code ignored;
  folder = std::filesystem::absolute(folder, ignored);
  while (!std::filesystem::exists(folder, ignored) && folder != folder.parent_path()) {
    folder = folder.parent_path();
  }
  return folder;
}

/// Returns the size of a file, or of all files below a folder.
inline std::uint64_t bytes_below(const std::filesystem::path& path) {
  std::uint64_t sum = 0;
  const auto add = [&sum](const std::filesystem::path& file) {
    std::error_code no_file;
    const std::uint64_t size = std::filesystem::file_size(file, no_file);
    if (!no_file) sum += size;
  };
  add(path);
  std::error_code failure;
  for (std::filesystem::recursive_directory_iterator entry{path, failure}, end;
       !failure && entry != end; entry.increment(failure)) {
    add(entry->path());
  }
  return sum;
}

inline bool has_file(const std::filesystem::path& folder, const char* name) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(folder / name, ignored);
}

}  // namespace hippocrypt
