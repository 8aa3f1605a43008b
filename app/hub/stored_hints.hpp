#pragma once
// Finds and removes the hints that blind servers and hospitals keep on disk. The counts of tiles
// beside them always stay, because they limit how long masks are used.

#include <filesystem>
#include <string>
#include <vector>

#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

/// Describes a server's hints and packed weights of one model, or all hints of a hospital.
struct StoredHints {
  std::string name;
  std::vector<std::filesystem::path> paths;
  std::filesystem::path lock;
  std::uint64_t bytes = 0;
  std::int64_t last_use = 0;  ///< in seconds since 1970
  bool is_in_use = false;     ///< A server is running with them, or a hospital is fetching them.
};

std::vector<StoredHints> list_stored_hints(const std::filesystem::path& folder);

/// Errors: unavailable (they are in use), io.
Status remove_stored_hints(const StoredHints& hints);

}  // namespace hippocrypt::app
