#include "base/local_cache.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/sha256.hpp"

namespace hippocrypt {

std::filesystem::path cache_folder_named(std::string_view name) {
  for (const auto& [variable, below] : {std::pair{"HIPPOCRYPT_CACHE", ""},
                                        {"XDG_CACHE_HOME", "hippocrypt"},
                                        {"HOME", ".cache/hippocrypt"}}) {
    const char* const folder = std::getenv(variable);
    if (folder != nullptr && *folder != '\0') return std::filesystem::path{folder} / below / name;
  }
  return {};
}

CachedValue::CachedValue(std::string_view folder, std::string_view key,
                         std::chrono::seconds lifetime)
    : file_{cache_folder_named(folder)}, lifetime_{lifetime} {
  if (!file_.empty()) file_ /= to_hex(sha256(as_bytes(key)));
}

std::string CachedValue::load_text(std::size_t most_bytes) const {
  const Bytes bytes = read(most_bytes);
  return {bytes.begin(), bytes.end()};
}

void CachedValue::store_text(std::string_view text) const { write(as_bytes(text)); }

bool CachedValue::is_fresh(const std::filesystem::path& file) const {
  std::error_code failure;
  const auto written = std::filesystem::last_write_time(file, failure);
  return !failure &&
         std::chrono::abs(std::filesystem::file_time_type::clock::now() - written) < lifetime_;
}

// A file holds the value and then its SHA-256.
Bytes CachedValue::read(std::size_t most_bytes) const {
  if (!is_fresh(file_)) return {};
  const Result<Bytes> bytes = read_file(file_, most_bytes + sizeof(Hash256));
  if (!bytes || bytes->size() < sizeof(Hash256)) return {};
  const std::size_t size = bytes->size() - sizeof(Hash256);
  const ByteView value = ByteView{*bytes}.first(size);
  if (!std::ranges::equal(ByteView{*bytes}.subspan(size), sha256(value))) return {};
  return {value.begin(), value.end()};
}

void CachedValue::write(ByteView value) const {
  if (file_.empty()) return;
  std::error_code ignored;
  for (const auto& file : folder_entries(file_.parent_path())) {
    // HIPPOCRYPT_CACHE may name a folder that also holds files of others.
    const auto hash = from_hex(file.filename().string());
    if (hash && hash->size() == sizeof(Hash256) && !is_fresh(file))
      std::filesystem::remove(file, ignored);
  }
  Bytes bytes{value.begin(), value.end()};
  const Hash256 hash = sha256(value);
  bytes.insert(bytes.end(), hash.begin(), hash.end());
  static_cast<void>(write_file_atomically(file_, bytes, Readers::owner));
}

}  // namespace hippocrypt
