// Builds the index of a terminology, or maps it from the cache.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "clinical/terms/term_index.hpp"

namespace hippocrypt::task {

// Smaller tables are indexed within milliseconds.
inline constexpr std::size_t min_cached_table_bytes = std::size_t{256} << 10;

// A cache file that is outdated or damaged is replaced. One that cannot be written adds a warning.
Result<std::shared_ptr<const TermIndex>> open_term_index(const std::filesystem::path& table,
                                                         const std::filesystem::path& cache,
                                                         bool is_list, const std::string& encoding,
                                                         std::vector<std::string>& warnings);

}  // namespace hippocrypt::task
