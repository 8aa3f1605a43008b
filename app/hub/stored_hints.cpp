#include "app/hub/stored_hints.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <map>

#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "base/folder_entries.hpp"
#include "federation/protocol/client/hint_store.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t server_key_digits = 32, nonce_digits = 16;

std::size_t leading_hex_digits(std::string_view name) {
  return std::min(name.size(), name.find_first_not_of("0123456789abcdef"));
}

/// A server's entries are KEY-weights, KEY-NONCE and, from earlier releases, KEY-NONCE.hints.
bool is_server_entry(std::string_view name) {
  if (leading_hex_digits(name) != server_key_digits) return false;
  name.remove_prefix(server_key_digits);
  if (name == "-weights") return true;
  return name.starts_with('-') && leading_hex_digits(name.substr(1)) == nonce_digits &&
         (name.size() == 1 + nonce_digits || name.substr(1 + nonce_digits) == ".hints");
}

/// Products update a count of tiles, so the newest file shows the last use.
std::int64_t newest_change(const std::filesystem::path& folder, const std::string& prefix) {
  std::int64_t newest = 0;
  for (const std::filesystem::path& path : folder_entries(folder)) {
    struct stat facts {};
    if (path.filename().string().starts_with(prefix) && ::stat(path.c_str(), &facts) == 0)
      newest = std::max<std::int64_t>(newest, facts.st_mtime);
  }
  return newest;
}

}  // namespace

std::vector<StoredHints> list_stored_hints(const std::filesystem::path& folder) {
  std::map<std::string, StoredHints> by_key;  // A hospital's key is empty.
  for (const std::filesystem::path& path : folder_entries(folder)) {
    const std::string name = path.filename().string();
    if (is_server_entry(name)) by_key[name.substr(0, server_key_digits)].paths.push_back(path);
    if (protocol::is_hint_file(path)) by_key[""].paths.push_back(path);
  }
  std::vector<StoredHints> all;
  for (auto& [key, hints] : by_key) {
    hints.name = key.empty() ? "hospital" : key;
    hints.lock = folder / (key.empty() ? "lock" : key + ".use");
    hints.last_use = newest_change(folder, key);
    for (const std::filesystem::path& path : hints.paths) hints.bytes += bytes_below(path);
    if (is_there(hints.lock)) {
      const auto lock = FileLock::take_unshared(hints.lock);
      hints.is_in_use = !lock && lock.error().code == Errc::unavailable;
    }
    all.push_back(std::move(hints));
  }
  return all;
}

Status remove_stored_hints(const StoredHints& hints) {
  HIPPOCRYPT_TRY(const FileLock lock, FileLock::take_unshared(hints.lock));
  for (const std::filesystem::path& path : hints.paths) {
    std::error_code failure;
    std::filesystem::remove_all(path, failure);
    if (failure) {
      return Error{Errc::io, "cannot remove " + path.string() + " (" + failure.message() +
                                 "); run this as the user who owns it"};
    }
  }
  return {};
}

}  // namespace hippocrypt::app
