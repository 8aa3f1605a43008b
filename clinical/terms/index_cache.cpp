// A cache file is named after its table's path. It begins with a SHA-256 hash that covers the
// format's version, the state of the table's files, and the index that follows.
#include "clinical/terms/index_cache.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>

#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "clinical/terms/term_files.hpp"
#include "clinical/terms/term_table.hpp"

namespace hippocrypt::task {
namespace {

// This must change with the layout, and with how tables are read or terms are folded.
constexpr std::string_view term_index_version = "hippocrypt terms 7";
constexpr std::size_t index_start = sizeof(Hash256);
constexpr std::size_t max_index_bytes = std::size_t{32} << 30;

// Returns nothing for tables that are not cached: small ones and pipes.
std::optional<std::string> stamp_of_tables(const std::vector<std::filesystem::path>& files) {
  std::string stamp{term_index_version};
  std::size_t bytes = 0;
  for (const auto& file : files) {
    struct stat facts {};
    if (::stat(file.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return {};
    stamp += fmt::format(" {} {}.{} {}.{}", facts.st_size, facts.st_mtim.tv_sec,
                         facts.st_mtim.tv_nsec, facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec);
    bytes += static_cast<std::size_t>(facts.st_size);
  }
  if (bytes < min_cached_table_bytes) return {};
  return stamp;
}

Hash256 index_checksum(std::string_view stamp, ByteView stored) {
  return Sha256{}.add_field(stamp).add(stored.subspan(index_start)).finish();
}

std::shared_ptr<const TermIndex> map_index(const std::filesystem::path& file,
                                           std::string_view stamp) {
  const Result<SharedBytes> stored = map_file(file, max_index_bytes);
  if (!stored) return nullptr;
  const ByteView bytes = **stored;
  if (bytes.size() < index_start ||
      !same_bytes(bytes.first(index_start), index_checksum(stamp, bytes))) {
    return nullptr;
  }
  return TermIndex::parse(*stored, index_start);
}

Result<SharedBytes> build_index(const std::vector<std::filesystem::path>& files,
                                std::string_view stamp, bool is_list, const std::string& encoding) {
  HIPPOCRYPT_TRY(const auto tables, open_term_files(files));
  IndexBuilder builder;
  HIPPOCRYPT_TRY_VOID(read_term_tables(tables, {encoding}, builder, is_list));
  Bytes bytes(index_start);
  builder.finish(bytes);
  std::ranges::copy(index_checksum(stamp, bytes), bytes.begin());
  return SharedBytes{std::move(bytes)};
}

// Removes what an interrupted process has left, and makes room for one more index.
void prune_indexes(const std::filesystem::path& cache) {
  constexpr std::size_t max_indexes = 8;
  std::multimap<std::filesystem::file_time_type, std::filesystem::path> indexes;
  std::error_code failure, ignored;
  for (std::filesystem::directory_iterator entry{cache, failure}, end; !failure && entry != end;
       entry.increment(failure)) {
    const std::string name = entry->path().filename().string();
    if (name.find(".terms.tmp.") != name.npos) std::filesystem::remove(entry->path(), ignored);
    if (name.ends_with(".terms")) indexes.emplace(entry->last_write_time(ignored), entry->path());
  }
  for (; indexes.size() >= max_indexes; indexes.erase(indexes.begin()))
    std::filesystem::remove(indexes.begin()->second, ignored);
}

}  // namespace

Result<std::shared_ptr<const TermIndex>> open_term_index(const std::filesystem::path& table,
                                                         const std::filesystem::path& cache,
                                                         bool is_list, const std::string& encoding,
                                                         std::vector<std::string>& warnings) {
  HIPPOCRYPT_TRY(const auto files, find_term_files(table));
  const std::optional<std::string> stamp = stamp_of_tables(files);
  std::error_code failure;
  const std::string place = std::filesystem::canonical(files[0], failure).string() +
                            (is_list ? "\nlist\n" : "\n") + encoding;
  if (cache.empty() || !stamp || failure) {
    HIPPOCRYPT_TRY(const SharedBytes built, build_index(files, "", is_list, encoding));
    return TermIndex::parse(built, index_start);
  }
  const auto file = cache / (to_hex(sha256(as_bytes(place))).substr(0, 32) + ".terms");
  if (auto index = map_index(file, *stamp)) return index;
  // Of workers that start together, one builds the index and the others wait for it.
  const Result<FileLock> lock = FileLock::take(cache / "lock");
  if (auto index = map_index(file, *stamp)) return index;
  HIPPOCRYPT_TRY(const SharedBytes built, build_index(files, *stamp, is_list, encoding));
  if (lock) prune_indexes(cache);
  const Status saved = lock ? write_file_atomically(file, *built) : Status{lock.error()};
  if (!saved) {
    warnings.push_back(fmt::format("every start indexes {} again until the cache is writable ({})",
                                   table.string(), saved.error().detail));
  }
  return TermIndex::parse(built, index_start);
}

}  // namespace hippocrypt::task
